using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Channels;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Gateways.Tests.Channels;

public sealed class ChannelHubTests : IDisposable
{
    private static readonly byte[] Mebibyte = new byte[1 << 20];

    private readonly CancellationTokenSource _connection = new();
    private readonly ChannelHub _hub = new(static (_, _) => { });
    private readonly Caller _caller;

    public ChannelHubTests() => _caller = new(null, new(1, static () => { }, TimeProvider.System), _connection.Token);

    public void Dispose() => _connection.Dispose();

    [Fact]
    public void Publish_BeyondOneBacklog_DropsOnlyThatSubscriber()
    {
        var (slow, fast) = (Open(1, "c"), Open(2, "c"));
        for (var i = 0; i < 40; i++)
        {
            Assert.Equal(i < 32 ? 2 : 1, _hub.Publish(Key("c"), Mebibyte));
            Assert.Single(Take(fast));
        }

        Assert.Equal(ErrorCode.SubscriberDropped, Assert.Throws<BrokerException>(() => Take(slow)).Code);
        Assert.Equal((1, 0), _hub.Measure());
    }

    [Fact]
    public void Publish_BeyondAllBacklogs_DropsTheLargest()
    {
        int[] mebibytes = [25, 30, 25, 25, 25];
        var subscribers = mebibytes.Select((_, id) => Open(id, $"{id}")).ToList();
        foreach (var id in mebibytes.SelectMany((count, id) => Enumerable.Repeat(id, count)))
        {
            _hub.Publish(Key($"{id}"), Mebibyte);
            Assert.InRange(_hub.Measure().BacklogBytes, 0, ChannelLimits.Backlog.Bytes);
        }

        Assert.Equal([false, true, false, false, false], subscribers.Select(static one => one.End is not null));
    }

    [Fact]
    public void Take_WithoutMemoryOrAfterUnsubscribing_KeepsOrSkipsMessages()
    {
        var subscriber = Open(1, "left", "kept");
        _hub.Publish(Key("left"), default);
        _hub.Publish(Key("kept"), default);
        _hub.Unsubscribe(subscriber, [Key("left")]);

        Assert.Throws<IOException>(() => _hub.Take(subscriber, static _ => throw new IOException()));
        Assert.Equal(Key("kept"), Assert.Single(Take(subscriber)).Subscription);
    }

    [Fact]
    public void Disconnect_WithABacklog_FreesEverything()
    {
        Open(1, "c");
        _hub.Publish(Key("c"), Mebibyte);
        _connection.Cancel();

        Assert.Equal((0, 0), _hub.Measure());
        Assert.Empty(_hub.List(ChannelKind.Channel));
    }

    [Fact]
    public void Add_BeyondTheBudget_AddsNothingAndLeavesRoomForOtherTenants()
    {
        var table = new SubscriptionTable(bytesMax: 64 << 10);
        Subscriber first = new(_caller, 1, "a"), second = new(_caller, 2, "b"), other = new(_caller, 3, null);
        table.Add(first, [Pattern("1*"), Pattern("2*")]);

        AssertRefused(first, Key("c"));
        AssertRefused(second, Key("c"), Pattern("*takes long to match"));
        AssertRefused(other, [.. Enumerable.Range(0, 7).Select(static i => Pattern($"{i}*"))]);
        Assert.Empty(table.List(ChannelKind.Channel));
        table.Add(second, [Key("c")]);
        table.Remove(first, [Pattern("1*")]);
        table.Add(first, [Key("c")]);
        Assert.Equal([Pattern("2*")], table.Patterns);

        void AssertRefused(Subscriber subscriber, params ChannelKey[] keys) => Assert.Equal(
            ErrorCode.ChannelLimitExceeded, Assert.Throws<BrokerException>(() => table.Add(subscriber, keys)).Code);
    }

    private static ChannelKey Key(string name) => ChannelKey.Of(ChannelKind.Channel, name);

    private static ChannelKey Pattern(string name) => ChannelKey.Of(ChannelKind.Pattern, name);

    private List<ChannelDelivery> Take(Subscriber subscriber) => _hub.Take(subscriber, static _ => { });

    private Subscriber Open(long id, params string[] channels)
    {
        _hub.Open(_caller, id, tenant: null);
        var subscriber = _hub.Find(_caller, id);
        _hub.Subscribe(subscriber, channels.Select(Key), SecuritySnapshot.Empty);
        return subscriber;
    }
}
