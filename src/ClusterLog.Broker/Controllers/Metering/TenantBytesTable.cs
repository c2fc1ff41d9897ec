using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Metering;

/// <summary>
/// Adds up the brokers' reports of each tenant's stored bytes, and keeps a <see cref="TenantAccount"/> for each. Every
/// broker has its own table, and nothing is written to a log. Thread safe.
/// </summary>
/// <remarks>
/// A broker that is down keeps its data, so its replicas are counted at the size of the surviving ones. Those shrink
/// when the tenant deletes, as its own will when it returns. Estimates start before its last report expires.
/// </remarks>
internal sealed class TenantBytesTable(int self, TimeProvider time, ILogger logger)
{
    /// <summary>After this long without a report, a broker's replicas are estimated.</summary>
    public const long SilentAfterMs = 5_000;

    /// <summary>After this long, the estimates replace its last report.</summary>
    public const long ReportLifetimeMs = 10_000;

    /// <summary>How long its last report counts for partitions that have no other replica.</summary>
    public const long OnlyCopyLifetimeMs = 600_000;

    private const long WarningIntervalMs = 60_000;
    private const int RetryMs = 1_000;

    private readonly ConcurrentDictionary<int, (IReadOnlyList<TenantBytes> Rows, long AtMs)> _reports = new();
    private readonly ConcurrentDictionary<string, TenantAccount> _accounts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _warnedAt = new(StringComparer.Ordinal);

    public bool IsAnyNearlyFull => _accounts.Any(static account => account.Value.IsNearlyFull);

    /// <summary>Null until the tenant has been measured, shortly after its creation or the broker's start.</summary>
    public TenantAccount? Find(Tenant tenant)
    {
        _accounts.TryGetValue(tenant.Name, out var account);
        account?.Follow(tenant);
        return account;
    }

    /// <summary>The account of a topic's tenant, if that limits stored bytes. False if not measured yet.</summary>
    public bool TryFindLimited(MetadataSnapshot snapshot, string topic, out TenantAccount? account)
    {
        var tenant = snapshot.Security.Tenants.Of(topic);
        account = tenant is { Limits.StoredBytes: > 0 } ? Find(tenant) : null;
        return account is not null || tenant is not { Limits.StoredBytes: > 0 };
    }

    /// <summary>The account of a partition's tenant, if that limits stored bytes and is measured.</summary>
    public TenantAccount? FindLimited(MetadataSnapshot snapshot, PartitionInfo partition) =>
        !partition.IsInternal && TryFindLimited(snapshot, partition.Topic, out var account) ? account : null;

    /// <summary>The error for a dead letter, or null. It is transient, so the letter waits in its queue.</summary>
    public BrokerException? RefuseLetter(MetadataSnapshot snapshot, PartitionInfo partition) =>
        FindLimited(snapshot, partition)?.Refuse(freesSpace: true) is { } refusal
            ? new(ErrorCode.StorageFull, refusal, RetryMs)
            : null;

    /// <summary>Replaces a broker's report.</summary>
    public void Update(int broker, IReadOnlyList<TenantBytes> rows) =>
        _reports[broker] = (rows, time.GetMilliseconds());

    /// <summary>The other brokers that have not reported lately.</summary>
    public HashSet<int> FindSilent(IEnumerable<int> brokers) =>
        [.. brokers.Where(broker => AgeOf(broker, time.GetMilliseconds()) >= SilentAfterMs)];

    /// <summary>Brings the accounts up to date with the reports. One call at a time.</summary>
    /// <param name="tenants">The tenants that this broker's last report covers.</param>
    /// <param name="leaders">How many brokers may lead a tenant's partitions; one if not given.</param>
    public void Refresh(IEnumerable<Tenant> tenants, IReadOnlyDictionary<string, int>? leaders = null)
    {
        var now = time.GetMilliseconds();
        var sums = Sum(now);
        var gone = _accounts.Select(static account => account.Key).ToHashSet(StringComparer.Ordinal);
        foreach (var tenant in tenants)
        {
            var account = Find(tenant) ?? new(tenant.Name);
            account.Follow(tenant);
            account.Leaders = leaders?.GetValueOrDefault(tenant.Name) ?? 1;
            var (bytes, deleted) = sums.GetValueOrDefault(tenant.Name);
            account.Measure(bytes, deleted, now);
            _accounts[tenant.Name] = account;
            gone.Remove(tenant.Name);
            WarnIfFull(account, now);
        }

        foreach (var name in gone)
        {
            _accounts.TryRemove(name, out _);
            _warnedAt.Remove(name);
        }
    }

    private Dictionary<string, (long Bytes, long Deleted)> Sum(long now)
    {
        var sums = new Dictionary<string, (long Bytes, long Deleted)>(StringComparer.Ordinal);
        foreach (var (sender, (rows, _)) in _reports)
        {
            var age = AgeOf(sender, now);
            foreach (var row in rows)
            {
                var counts = row.Broker != sender
                    ? age < ReportLifetimeMs && AgeOf(row.Broker, now) >= ReportLifetimeMs
                    : age < (row.IsOnlyCopy ? OnlyCopyLifetimeMs : ReportLifetimeMs);
                if (counts)
                {
                    var (bytes, deleted) = sums.GetValueOrDefault(row.Tenant);
                    sums[row.Tenant] = (bytes + row.Bytes, deleted + row.DeletedBytes);
                }
            }
        }

        return sums;
    }

    private long AgeOf(int broker, long now) =>
        broker == self ? 0 : _reports.TryGetValue(broker, out var report) ? now - report.AtMs : long.MaxValue;

    private void WarnIfFull(TenantAccount account, long now)
    {
        if (account is { IsFull: true, Room: <= 0 }
            && (!_warnedAt.TryGetValue(account.Tenant, out var last) || now - last >= WarningIntervalMs))
        {
            _warnedAt[account.Tenant] = now;
            logger.TenantFull(account.Tenant, account.OnDisk, account.Limit);
        }
    }
}
