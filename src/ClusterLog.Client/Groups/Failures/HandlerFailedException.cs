using ClusterLog.Client.Records;

namespace ClusterLog.Client;

/// <summary>
/// Thrown when a handler fails permanently on a record and <see cref="HandlerOptions.OnFailed"/> is not set. The record
/// is not committed, and is redelivered when the group resumes. The inner exception is the handler's exception.
/// </summary>
public sealed class HandlerFailedException : ClusterLogException
{
    /// <summary>Creates an exception that is not associated with a record.</summary>
    public HandlerFailedException()
        : this("A handler failed on a record.")
    {
    }

    /// <summary>Creates an exception that is not associated with a record.</summary>
    public HandlerFailedException(string message)
        : base(message)
    {
    }

    /// <summary>Creates an exception that is not associated with a record.</summary>
    public HandlerFailedException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Creates an exception for a failed record.</summary>
    public HandlerFailedException(FailedRecord failed)
        : base(Describe(failed), failed.Error)
    {
        Failed = failed;
    }

    /// <summary>The failed record; null if the exception is not associated with one.</summary>
    public FailedRecord? Failed { get; }

    private static string Describe(FailedRecord failed)
    {
        ArgumentNullException.ThrowIfNull(failed);
        return $"The handler failed on offset {failed.Record.Offset} of {failed.Record.Partition}, after {failed.Attempts} attempts: "
            + FailureText.LineOf(failed.Error);
    }
}
