using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Client;

/// <summary>
/// A failed client operation, with a message and an error code. The base class of all exceptions that the client
/// throws, except those for invalid arguments, cancellation and use after disposal.
/// </summary>
public class ClusterLogException : Exception
{
    /// <summary>Creates an exception with the error code <c>Internal</c>.</summary>
    public ClusterLogException()
        : this(ErrorCode.Internal, ErrorCodes.Describe(ErrorCode.Internal))
    {
    }

    /// <summary>Creates an exception with the error code <c>Internal</c>.</summary>
    public ClusterLogException(string message)
        : this(ErrorCode.Internal, message)
    {
    }

    /// <summary>Creates an exception with the error code <c>Internal</c>.</summary>
    public ClusterLogException(string message, Exception innerException)
        : this(ErrorCode.Internal, message, innerException)
    {
    }

    /// <summary>Creates an exception with an error code.</summary>
    public ClusterLogException(ErrorCode code, string message, Exception? innerException = null)
        : base(message, innerException)
    {
        Code = code;
        IsTransient = ErrorCodes.IsTransient(code);
        IsOutcomeUnknown = code == ErrorCode.RequestTimedOut;
    }

    /// <summary>
    /// The error code. A lost connection is reported as <see cref="ErrorCode.RequestTimedOut"/>, because no response
    /// arrived.
    /// </summary>
    public ErrorCode Code { get; }

    /// <summary>Whether retrying the same call may succeed without any intervention.</summary>
    public bool IsTransient { get; init; }

    /// <summary>Whether the operation may have taken effect despite the error, as when no response arrived.</summary>
    public bool IsOutcomeUnknown { get; init; }

    /// <summary>How long the broker asked to wait before trying again; zero without such a hint.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>Where the broker said that the request belongs; null without such a hint.</summary>
    internal LeaderHint? Leader { get; init; }

    /// <summary>The records for which a broker refused a batch, if they fail schema validation.</summary>
    internal IReadOnlyList<SchemaViolation> Violations { get; init; } = [];

    /// <summary>The limit on single records for which a batch was refused.</summary>
    internal RecordLimits? Limits { get; init; }

    /// <summary>Whether a move failed on a record that names no source queue.</summary>
    internal bool LacksSource { get; init; }

    /// <summary>Whether all it says is that no answer arrived, as when the bootstrap addresses are wrong.</summary>
    internal bool IsUnanswered { get; init; }

    /// <summary>Adds what a broker answered earlier, if this error has no answer of its own.</summary>
    internal ClusterLogException WithAnswer(string? answer) => answer is null || !IsUnanswered
        ? this
        : new ClusterLogException(Code, $"{Message} Last answer: {answer}", InnerException)
        {
            IsTransient = IsTransient,
            IsOutcomeUnknown = IsOutcomeUnknown,
            RetryAfter = RetryAfter,
            Leader = Leader,
        };

    /// <summary>This error of another attempt at the same thing: its outcome is unknown if that of the attempt before was.</summary>
    internal ClusterLogException After(ClusterLogException? before) => IsOutcomeUnknown || before is not { IsOutcomeUnknown: true }
        ? this
        : new ClusterLogException(Code, Message, this)
        {
            IsTransient = IsTransient,
            IsOutcomeUnknown = true,
            IsUnanswered = IsUnanswered,
            RetryAfter = RetryAfter,
            Leader = Leader,
        };
}
