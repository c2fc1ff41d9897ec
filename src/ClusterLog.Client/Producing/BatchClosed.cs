namespace ClusterLog.Client.Producing;

/// <summary>Told when a partition's open batch takes no more records. Any thread.</summary>
/// <param name="isDue">Whether it leaves since it has waited enough, and not since it is full or flushed.</param>
internal delegate void BatchClosed(bool isDue);
