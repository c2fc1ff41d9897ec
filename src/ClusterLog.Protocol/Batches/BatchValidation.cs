namespace ClusterLog.Protocol.Batches;

/// <summary>What <see cref="RecordBatchValidator"/> found.</summary>
/// <param name="Error">None if the batch may be appended.</param>
/// <param name="Message">What was expected and found; empty if nothing is wrong.</param>
internal readonly record struct BatchValidation(ErrorCode Error, string Message)
{
    /// <summary>The verdict on a batch in which nothing is wrong.</summary>
    public static BatchValidation Valid => new(ErrorCode.None, string.Empty);

    /// <summary>Whether the batch may be appended.</summary>
    public bool IsValid => Error == ErrorCode.None;

    /// <summary>The limit that single records exceed, if that is the reason.</summary>
    public RecordLimits? Limits { get; init; }

    /// <summary>Producers up to 0.3.0 parse "has at most N bytes" to find the records that are too large.</summary>
    public static BatchValidation TooLarge(int bytesMax, string detail, string prefix = "") =>
        new(ErrorCode.RecordTooLarge, $"{prefix}a record has at most {bytesMax} bytes{detail}")
        {
            Limits = new(bytesMax),
        };
}
