namespace ClusterLog.Protocol;

/// <summary>
/// How the records of a batch are compressed: all of them as one block, by the producer. The numbers are in the batch's
/// attributes, 0 to 7; those up to 4 are Kafka's.
/// </summary>
public enum CompressionType : byte
{
    /// <summary>The records stand as they are.</summary>
    None = 0,

    /// <summary>Gzip: understood everywhere, slow.</summary>
    Gzip = 1,

    /// <summary>Snappy, in its block format: fast, and saves less than the others.</summary>
    Snappy = 2,

    /// <summary>LZ4, in its block format: the fastest.</summary>
    Lz4 = 3,

    /// <summary>Zstandard: saves about as much as gzip or more, several times as fast.</summary>
    Zstd = 4,

    /// <summary>Brotli: saves much of text, slow.</summary>
    Brotli = 5,
}
