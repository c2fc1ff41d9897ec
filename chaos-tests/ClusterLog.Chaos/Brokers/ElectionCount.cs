using ClusterLog.Client;

namespace ClusterLog.Chaos.Brokers;

/// <summary>Counts elections by the terms of the Raft groups, which survive restarts as metrics do not.</summary>
internal sealed class ElectionCount(Admin admin, Dictionary<long, long> terms)
{
    private const int LooksMax = 12;

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    /// <summary>Starts counting once the first elections and the leader balancing after them are over.</summary>
    public static async Task<ElectionCount> StartAsync(Admin admin, TimeProvider time, CancellationToken token)
    {
        await Task.Delay(SettleTime, time, token);
        for (var looks = 1; ; looks++)
        {
            var count = new ElectionCount(admin, await ReadTermsAsync(admin, token));
            await Task.Delay(SettleTime, time, token);
            if (looks == LooksMax || await count.ReadAsync(token) == 0)
            {
                return count;
            }
        }
    }

    /// <summary>The elections since the start, in the groups that existed then.</summary>
    public async Task<long> ReadAsync(CancellationToken cancellationToken) =>
        (await ReadTermsAsync(admin, cancellationToken))
            .Sum(group => group.Value - terms.GetValueOrDefault(group.Key, group.Value));

    private static async Task<Dictionary<long, long>> ReadTermsAsync(Admin admin, CancellationToken token) =>
        (await admin.GetClusterStatusAsync(token)).Groups
            .Where(static group => group.Leader is not null)
            .ToDictionary(static group => (long)group.GroupId, static group => group.Term);
}
