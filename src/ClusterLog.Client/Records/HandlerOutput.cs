namespace ClusterLog.Client.Records;

/// <summary>
/// The records that a handler has sent, to be committed with the ack or offset of its input. A handler passes them on
/// by returning a task with this result.
/// </summary>
internal abstract class HandlerOutput
{
    /// <summary>What must wait for the commit, such as a reply.</summary>
    public Func<CancellationToken, Task>? OnCommitted { get; set; }

    /// <param name="handled">The task of a handler that has succeeded.</param>
    public static ValueTask<HandlerOutput?> OfAsync(Task handled) =>
        handled is Task<HandlerOutput?> sending ? new(sending) : default;

    /// <summary>Repeats the transaction after transient failures.</summary>
    /// <param name="input">Null if it is settled already.</param>
    /// <returns>Aborted if the input is no longer this client's, or the call was cancelled.</returns>
    /// <exception cref="ClusterLogException">The records are refused. Nothing has taken effect.</exception>
    public abstract Task<TransactionOutcome> CommitAsync(HandlerInput? input, CancellationToken cancellationToken);
}

/// <summary>An ack or an offset.</summary>
internal abstract record HandlerInput;
