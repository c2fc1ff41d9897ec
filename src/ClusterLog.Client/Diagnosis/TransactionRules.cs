using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>Finds old transactions. They hold back every consumer that reads only committed records.</summary>
internal static class TransactionRules
{
    private const int NamedMax = 5;

    /// <summary>The same as in the alert ClusterLogTransactionOpen.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(2);

    public static IEnumerable<Finding> Check(IEnumerable<ListedTransaction> transactions, TimeSpan stalledAfter)
    {
        var limit = stalledAfter < AgeMax ? stalledAfter : AgeMax;
        return transactions
            .Where(transaction => transaction.Number != 0 && transaction.AgeMs >= limit.TotalMilliseconds)
            .OrderByDescending(static transaction => transaction.AgeMs)
            .Select(Describe);
    }

    private static Finding Describe(ListedTransaction transaction)
    {
        var subject = new Subject(SubjectType.Transaction, transaction.Id);
        var evidence = $"it began {HumanFormat.Duration(TimeSpan.FromMilliseconds(transaction.AgeMs))} ago";
        if (transaction.Participants.Count > 0)
        {
            evidence += $", and holds back the consumers of {HumanFormat.List(transaction.Participants, NamedMax)}";
        }

        var name = $"Transaction {transaction.Id}";
        if (transaction.Phase != TransactionPhase.Open)
        {
            return new(Severity.Warning, "transaction-stuck", subject, $"{name} cannot end", evidence)
            {
                Advice = "One of its partitions is unavailable. It ends by itself when that one is back.",
            };
        }

        return new(Severity.Warning, "transaction-open", subject, $"{name} is still open", evidence)
        {
            Advice = "Have its producer finish, or abort it, which discards its records.",
            Command = $"clusterlog transaction abort {ShellWord.LastArgument(transaction.Id)}",
        };
    }
}
