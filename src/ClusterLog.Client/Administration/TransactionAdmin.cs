using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client;

/// <summary>Lists and aborts transactions. Calls retry until the client's request timeout. Thread safe.</summary>
public sealed class TransactionAdmin
{
    private readonly ClusterAccess _access;

    internal TransactionAdmin(ClusterAccess access) => _access = access;

    /// <summary>
    /// Lists the transactional ids that the caller may see, ordered by oldest unfinished transaction and then by id.
    /// </summary>
    public Task<IReadOnlyList<TransactionDescription>> ListAsync(CancellationToken cancellationToken = default) =>
        _access.RetryAsync(token => CollectAsync(wanted: null, token), cancellationToken);

    /// <summary>Gets a transactional id and its latest transaction.</summary>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.UnknownTransaction"/>: it does not exist, or the caller may not see it.</exception>
    public async Task<TransactionDescription> DescribeAsync(string transactionalId, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transactionalId);
        var all = await _access.RetryAsync(token => CollectAsync(transactionalId, token), cancellationToken).ConfigureAwait(false);
        return all.FirstOrDefault(one => one.Id == transactionalId)
            ?? throw new ClusterLogException(
                ErrorCode.UnknownTransaction,
                $"Transactional id '{PrintableText.Shorten(transactionalId)}' does not exist.");
    }

    /// <summary>Aborts the described transaction if it is still open, and never a later one. Returns the id's state afterwards.</summary>
    public async Task<TransactionDescription> AbortAsync(TransactionDescription transaction, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        await new CoordinatorClient(_access, transaction.Id)
            .CallAsync<AbortTransactionRequest, AbortTransactionResponse>(new(transaction.Id, transaction.Number), cancellationToken).ConfigureAwait(false);
        return await DescribeAsync(transaction.Id, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>As <see cref="AbortAsync"/>, but fails if the transaction ended otherwise first.</summary>
    internal async Task<TransactionDescription> AbortOrFailAsync(
        TransactionDescription transaction, CancellationToken cancellationToken)
    {
        var after = await AbortAsync(transaction, cancellationToken).ConfigureAwait(false);

        // A forced abort always raises the epoch.
        var wasForced = (after.ProducerId, after.Epoch) != (transaction.ProducerId, transaction.Epoch);
        return wasForced || after.Phase is TransactionPhase.Aborting or TransactionPhase.Aborted
            ? after
            : throw new ClusterLogException(
                ErrorCode.TransactionNotOpen,
                $"Nothing was aborted: the producer of '{transaction.Id}' ended the transaction first, "
                + "and may have committed it.");
    }

    /// <summary>Asks all brokers, and returns as soon as every coordinator, or the wanted id's, has answered.</summary>
    private async Task<IReadOnlyList<TransactionDescription>> CollectAsync(string? wanted, CancellationToken cancellationToken)
    {
        var snapshot = await _access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        var pending = snapshot.Brokers.Values.Select(async broker =>
        {
            try
            {
                return await _access.CallAsync<ListTransactionsRequest, ListTransactionsResponse>(broker, new(), cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                // Others may lead what it led.
                return null;
            }
        }).ToList();
        var (found, led, coordinators) = (new List<ListedTransaction>(), new HashSet<int>(), -1);
        while (pending.Count > 0)
        {
            var answer = await Task.WhenAny(pending).ConfigureAwait(false);
            pending.Remove(answer);
            if (await answer.ConfigureAwait(false) is { } response)
            {
                found.AddRange(response.Transactions);
                led.UnionWith(response.Led);
                coordinators = Math.Max(coordinators, response.Coordinators);
            }

            // A broker that knows no coordinators may be behind.
            if ((led.Count == coordinators && (coordinators > 0 || pending.Count == 0)) || found.Exists(one => one.Id == wanted))
            {
                return [.. found.DistinctBy(static one => one.Id).Select(Describe).OrderByDescending(static one => one.Age).ThenBy(static one => one.Id, StringComparer.Ordinal)];
            }
        }

        throw new ClusterLogException(
            ErrorCode.LeaderNotAvailable, "Some transaction coordinators have no reachable leader.");
    }

    private static TransactionDescription Describe(ListedTransaction one) => new(
        one.Id, one.Phase, one.ProducerId, one.Epoch, TimeSpan.FromMilliseconds(one.TimeoutMs),
        one.Number == 0 ? null : TimeSpan.FromMilliseconds(one.AgeMs), one.Participants)
    {
        Number = one.Number,
    };
}
