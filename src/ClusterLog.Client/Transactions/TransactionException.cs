using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>
/// A transaction did not commit, or is not known to have. <see cref="ClusterLogException.Code"/> gives the cause.
/// <see cref="ClusterLogException.IsTransient"/> says whether repeating an aborted transaction, or asking again for an unknown outcome, may succeed.
/// </summary>
public sealed class TransactionException : ClusterLogException
{
    /// <summary>Creates the exception that a mock of a transaction throws.</summary>
    /// <param name="cause">Gives the error code, and says whether the failure is transient.</param>
    public TransactionException(TransactionOutcome outcome, ClusterLogException cause)
        : this("mock", outcome, cause ?? throw new ArgumentNullException(nameof(cause)))
    {
    }

    internal TransactionException(string id, TransactionOutcome outcome, ClusterLogException? cause)
        : base(outcome == TransactionOutcome.Fenced ? ErrorCode.ProducerFenced : cause!.Code, Describe(id, outcome, cause), cause)
    {
        Outcome = outcome;
        IsOutcomeUnknown = outcome == TransactionOutcome.Unknown;
        IsTransient = outcome switch
        {
            TransactionOutcome.Fenced => false,
            TransactionOutcome.Unknown => cause!.IsTransient,
            _ => cause!.IsTransient || Code is ErrorCode.TransactionNotOpen or ErrorCode.UnknownTransaction or ErrorCode.LeaseLost
                or ErrorCode.StaleEpoch or ErrorCode.UnknownMember or ErrorCode.TopicRecreated,
        };
    }

    /// <summary>The transaction's outcome: aborted, fenced or unknown.</summary>
    public TransactionOutcome Outcome { get; }

    private static string Describe(string id, TransactionOutcome outcome, ClusterLogException? cause) => outcome switch
    {
        TransactionOutcome.Fenced => $"Another producer has taken over transactional id '{id}'.",
        TransactionOutcome.Unknown => $"The transaction of '{id}' may or may not be committed. {cause!.Message}",
        _ => $"The transaction of '{id}' was aborted. {cause!.Message}",
    };
}
