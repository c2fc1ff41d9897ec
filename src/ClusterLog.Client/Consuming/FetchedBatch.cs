namespace ClusterLog.Client.Consuming;

/// <summary>A whole batch, and which of its records are wanted.</summary>
/// <param name="Cursor">What it was fetched for.</param>
/// <param name="Bytes">The batch; empty where there are no records, but only a new position.</param>
/// <param name="From">The first offset that is wanted.</param>
/// <param name="Next">The offset at which the partition goes on behind it.</param>
/// <param name="Frame">What its bytes are a part of, if that is used again: they are gone once the batch was taken apart.</param>
/// <param name="IsValidated">Its checksum and its header were checked when it came.</param>
internal readonly record struct FetchedBatch(
    PartitionCursor Cursor, ReadOnlyMemory<byte> Bytes, long From, long Next, FetchedFrame? Frame = null, bool IsValidated = false);
