using ClusterLog.Protocol;

namespace ClusterLog.Client.Spool;

/// <summary>Settings of a <see cref="ProducerSpool"/>. They may change between runs.</summary>
public sealed record SpoolOptions
{
    /// <summary>The spool's directory, on a local disk. It is created if it is missing.</summary>
    public required string Directory { get; init; }

    /// <summary>Maximum bytes of pending records; default 1 GiB. At the limit, appends wait.</summary>
    public long BytesMax { get; init; } = 1L << 30;

    /// <summary>Maximum bytes of one encoded record; default 1 MiB, at most 8 MiB. A larger record fails in the call.</summary>
    public int RecordBytesMax { get; init; } = ProtocolLimits.RecordBytesMax;

    /// <summary>Maximum bytes of rejected records' files; default 256 MiB. At the limit, the next rejection pauses forwarding until files are removed.</summary>
    public long RejectedBytesMax { get; init; } = 256L << 20;

    /// <summary>How long a reachable cluster may lack a topic before its records are set aside; default 1 min. Forwarding waits meanwhile.</summary>
    public TimeSpan MissingTopicTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Compression of forwarded batches; default none. The spool's files are not compressed.</summary>
    public CompressionType Compression { get; init; }

    /// <summary>Whether a record may repeat a header name; default false.</summary>
    public bool AllowDuplicateHeaders { get; init; }

    /// <summary>Called after a record was set aside, one call at a time. It must not wait for the spool. Its exceptions are logged.</summary>
    public Action<RejectedRecord>? OnRejected { get; init; }

    /// <summary>Whether explicit partitions are taken modulo the partition count, for copies between topics.</summary>
    internal bool WrapPartitions { get; init; }

    internal void Validate()
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(Directory);
        ArgumentOutOfRangeException.ThrowIfLessThan(BytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(RejectedBytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RecordBytesMax, ProtocolLimits.FrameBytesMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(MissingTopicTimeout, TimeSpan.Zero);
        new ProducerOptions { Compression = Compression, RecordBytesMax = RecordBytesMax }.Validate();
    }
}
