namespace ClusterLog.Links.History;

/// <summary>
/// Notices another history in a compacted partition, even if the two sides have no recent offset in common.
/// </summary>
/// <remarks>
/// Compaction removes a key's records in their order. So if the source still has a value that the mirror lacks, it also
/// has the record that replaced that value. Once it has compacted a later record of the mirror, and kept none of them,
/// the value cannot be one that the mirror has ever had.
/// </remarks>
internal sealed class CompactedHistory
{
    // The highest offsets that only the source has, that only the mirror has, and that both have.
    private long _sourceOnly = -1;
    private long _mirrorOnly = -1;
    private long _common = -1;
    private bool _isTombstone;
    private bool _isIncomplete;

    /// <summary>The offset of a value that the mirror would never get; null if none is known.</summary>
    /// <remarks>A mirror may drop a tombstone sooner than its source, and with it the key's earlier records.</remarks>
    public long? Missed =>
        !_isIncomplete && !_isTombstone && _common < _sourceOnly && _sourceOnly < _mirrorOnly ? _sourceOnly : null;

    /// <summary>Takes both sides' records of one range. Offsets below <paramref name="start"/> are ignored.</summary>
    public void Add(RecordWindow mirror, RecordWindow source, long start)
    {
        _isIncomplete |= !mirror.IsReadable || !source.IsReadable;
        foreach (var offset in mirror.Hashes.Keys.Union(source.Hashes.Keys).Where(offset => offset >= start))
        {
            if (!source.Hashes.ContainsKey(offset))
            {
                _mirrorOnly = Math.Max(_mirrorOnly, offset);
            }
            else if (mirror.Hashes.ContainsKey(offset))
            {
                _common = Math.Max(_common, offset);
            }
            else if (offset > _sourceOnly)
            {
                _sourceOnly = offset;
                _isTombstone = source.Tombstones.Contains(offset);
            }
        }
    }

    /// <summary>Some offsets could not be read, so nothing follows from the others.</summary>
    public void MarkIncomplete() => _isIncomplete = true;

    /// <summary>Forgets <see cref="Missed"/>, until a further read finds it again.</summary>
    public void ForgetMissed() => _sourceOnly = -1;
}
