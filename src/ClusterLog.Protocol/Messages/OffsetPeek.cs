namespace ClusterLog.Protocol.Messages;

/// <summary>A <see cref="PeekRequest"/> that gets no batches or reasons, and can therefore list more records.</summary>
internal static class OffsetPeek
{
    /// <summary>The <see cref="PeekRequest.MaxBytes"/> that asks for it.</summary>
    public const int MaxBytes = -1;

    public const int RecordsMax = 100_000;
}
