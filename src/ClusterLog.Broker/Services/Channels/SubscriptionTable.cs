using System.Runtime.InteropServices;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Channels;

/// <summary>Who subscribes to what, within a budget. Only <see cref="Patterns"/> is thread safe.</summary>
internal sealed class SubscriptionTable(long bytesMax)
{
    public const int SubscriberBytes = 2 << 10;

    private const int MemberBytes = 400;
    private const int PatternBytes = 8 << 10;
    private const int TenantShare = 4;

    private readonly Dictionary<ChannelKey, HashSet<ChannelMember>> _members = [];
    private readonly Dictionary<string, long> _bytesOfTenants = [];
    private volatile ChannelKey[] _patterns = [];
    private long _bytes;

    /// <summary>A snapshot, so that publishers match without a lock.</summary>
    public ChannelKey[] Patterns => _patterns;

    /// <summary>Whether to trim a collection. The budgets count items, not the room that a burst has left.</summary>
    public static bool IsSparse(int count, int capacity) => capacity > 16 + (4L * count);

    public HashSet<ChannelMember>? MembersOf(ChannelKey key) => _members.GetValueOrDefault(key);

    public List<ChannelCount> List(ChannelKind kind) =>
        [.. from pair in _members where pair.Key.Kind == kind select new ChannelCount(pair.Key, pair.Value.Count)];

    /// <summary>Adds all or none.</summary>
    public void Add(Subscriber subscriber, IEnumerable<ChannelKey> keys)
    {
        var added = keys.Where(key => !subscriber.Members.ContainsKey(key)).Distinct().ToList();
        Charge(subscriber, added.Sum(CostOf));
        var newPatterns = added.FindAll(key => key.Kind == ChannelKind.Pattern && !_members.ContainsKey(key));
        foreach (var key in added)
        {
            ref var members = ref CollectionsMarshal.GetValueRefOrAddDefault(_members, key, out _);
            (members ??= []).Add(subscriber.Members[key] = new(subscriber, key));
        }

        if (newPatterns.Count > 0)
        {
            _patterns = [.. _patterns, .. newPatterns];
        }
    }

    public void Remove(Subscriber subscriber, IEnumerable<ChannelKey> keys)
    {
        var hasUnusedPatterns = false;
        foreach (var key in keys)
        {
            if (subscriber.Members.Remove(key, out var member))
            {
                member.HasLeft = true;
                Charge(subscriber, -CostOf(key));
                var members = _members[key];
                if (members.Remove(member) && IsSparse(members.Count, members.Capacity))
                {
                    members.TrimExcess();
                }

                hasUnusedPatterns |= members.Count == 0 && _members.Remove(key) && key.Kind == ChannelKind.Pattern;
            }
        }

        if (IsSparse(subscriber.Members.Count, subscriber.Members.Capacity))
        {
            subscriber.Members.TrimExcess();
        }

        if (hasUnusedPatterns)
        {
            _patterns = Array.FindAll(_patterns, _members.ContainsKey);
        }
    }

    /// <param name="bytes">Negative to free them.</param>
    /// <exception cref="BrokerException">ChannelLimitExceeded.</exception>
    public void Charge(Subscriber subscriber, long bytes)
    {
        if (_bytes + bytes > bytesMax)
        {
            throw Exceeded("This broker's", bytesMax);
        }

        if (subscriber.Tenant is { } tenant)
        {
            var used = _bytesOfTenants.GetValueOrDefault(tenant) + bytes;
            _bytesOfTenants[tenant] = used <= bytesMax / TenantShare
                ? used
                : throw Exceeded("The tenant's", bytesMax / TenantShare);
            if (used == 0)
            {
                _bytesOfTenants.Remove(tenant);
            }
        }

        _bytes += bytes;
    }

    // A pattern counts as many bytes as a match can take steps, so the budget also bounds the CPU time of a publish.
    private static long CostOf(ChannelKey key) => key.Kind != ChannelKind.Pattern ? MemberBytes + key.Name.Length
        : key.Name.Span.IndexOf((byte)'*') is >= 0 and var star
            ? PatternBytes + ((key.Name.Length - star - 1) * ChannelLimits.NameBytesMax)
        : PatternBytes;

    private static BrokerException Exceeded(string whose, long limit) => new(
        ErrorCode.ChannelLimitExceeded, $"{whose} subscriptions to channels would exceed {limit} bytes.");
}
