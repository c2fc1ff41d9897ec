using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol.Channels;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Channels;

/// <summary>A client's subscriptions and backlog. The lock of <see cref="ChannelHub"/> guards it.</summary>
/// <param name="tenant">Its user's tenant; null if there is none.</param>
internal sealed class Subscriber(Caller caller, long id, string? tenant)
{
    public (Caller Caller, long Id) Key => (caller, id);

    public string? Tenant => tenant;

    public Dictionary<ChannelKey, ChannelMember> Members { get; } = [];

    public Queue<(ChannelMember Member, SharedMessage Message)> Backlog { get; } = [];

    public long BacklogBytes { get; set; }

    /// <summary>The ACLs that allow all its subscriptions; null if they must be checked again.</summary>
    public SecuritySnapshot? CheckedRules { get; set; }

    /// <summary>The poll that waits for a message.</summary>
    public TaskCompletionSource? Waiter { get; set; }

    /// <summary>Why it has ended; null while it is open.</summary>
    public BrokerException? End { get; set; }

    public CancellationTokenRegistration OnDisconnect { get; set; }

    public void Wake()
    {
        Waiter?.SetResult();
        Waiter = null;
    }
}

/// <summary>One subscription to a channel or pattern.</summary>
internal sealed class ChannelMember(Subscriber subscriber, ChannelKey key)
{
    public Subscriber Subscriber => subscriber;

    public ChannelKey Key => key;

    /// <summary>Its messages in the backlog are skipped, because its right is no longer checked.</summary>
    public bool HasLeft { get; set; }
}

/// <summary>A message that is in memory once, however many backlogs have it.</summary>
internal sealed class SharedMessage(ReadOnlyMemory<byte> channel, ReadOnlyMemory<byte> value)
{
    private const int OverheadBytes = 128;

    public ReadOnlyMemory<byte> Channel => channel;

    public ReadOnlyMemory<byte> Value => value;

    public int SizeBytes => OverheadBytes + channel.Length + value.Length;

    /// <summary>The number of backlog entries that refer to it.</summary>
    public int References { get; set; }
}
