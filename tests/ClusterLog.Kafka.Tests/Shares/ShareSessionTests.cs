using ClusterLog.Kafka.Shares;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Shares;

public sealed class ShareSessionTests
{
    [Fact]
    public void HeldLeases_MatchATokenPerOffset()
    {
        var (random, held, model) = (new Random(1), new HeldLeases(), new ulong[40]);
        for (var step = 0; step < 2000; step++)
        {
            var first = random.Next(model.Length);
            var (end, token) = (random.Next(first, model.Length) + 1, (ulong)random.Next(1, 4));
            var adds = random.Next(2) == 0;
            (adds ? held.Add : (Action<HeldLease>)held.Remove)(new(first, end, token, 0));
            for (var offset = first; offset < end; offset++)
            {
                model[offset] = adds ? token : model[offset] == token ? 0 : model[offset];
            }

            var from = random.Next(model.Length);
            Assert.Equal(
                model.Index().Skip(from).Where(one => one.Item != 0),
                held.Find(from, model.Length).SelectMany(
                    lease => Enumerable.Range((int)lease.First, lease.Count), (lease, at) => (at, lease.Token)));
        }
    }

    [Fact]
    public void Acknowledgements_KeepEachOffsetsType()
    {
        var random = new Random(1);
        for (var round = 0; round < 200; round++)
        {
            var types = random.GetItems(Enum.GetValues<AcknowledgeType>(), random.Next(1, 9));
            var parsed = Acknowledgements.Parse([new(0, 1, [types[0]]), new(2, types.Length + 1, types)], renews: true);

            Assert.Equal(
                [types[0], types[0], .. types],
                parsed.SelectMany(range => Enumerable.Repeat(range.Type, (int)(range.End - range.First))));
        }
    }

    [Theory]
    [InlineData(4, 6, 1)]
    [InlineData(7, 6, 1)]
    [InlineData(5, long.MaxValue, 1)]
    [InlineData(5, 6, -1)]
    [InlineData(5, 6, 4)]
    public void Acknowledgements_ThatAreMalformed_AreRefused(long first, long last, sbyte type)
    {
        AcknowledgedRange[] ranges = [new(0, 4, [AcknowledgeType.Accept]), new(first, last, [(AcknowledgeType)type])];

        var refusal = Assert.Throws<KafkaErrorException>(() => Acknowledgements.Parse(ranges, renews: false));

        Assert.Equal(KafkaError.InvalidRequest, refusal.Error);
    }

    [Fact]
    public void Sessions_AreLimitedPerConnection_AndBelongToTheirUser()
    {
        var (sessions, connection) = (new ShareSessions(), new object());
        for (var i = 0; i < ShareSessions.PerConnectionMax; i++)
        {
            sessions.Open(new("ann", "g", $"{i}"), connection);
        }

        var refusal = Assert.Throws<KafkaErrorException>(() => sessions.Open(new("ann", "g", "more"), connection));
        Assert.Equal(KafkaError.ShareSessionLimitReached, refusal.Error);
        Assert.Throws<KafkaErrorException>(() => sessions.Find(new("bob", "g", "0")));

        var moved = sessions.Open(new("ann", "g", "0"), connection: new());
        Assert.Equal(ShareSessions.PerConnectionMax - 1, sessions.Disconnect(connection).Length);
        Assert.Same(moved, sessions.Find(new("ann", "g", "0")));
    }

    [Fact]
    public void Sessions_AreLimitedInMemory_UntilOthersClose()
    {
        var (sessions, connection) = (new ShareSessions(bytesMax: 10_000), new object());
        ShareSessionKey large = new("ann", "g", "large"), small = new("ann", "g", "small");
        var partitions = Enumerable.Range(0, 100).Select(index => new SharePartition(default, index));
        sessions.Open(large, connection).Update(partitions, []);
        sessions.Open(small, connection);

        Assert.True(sessions.TryCharge(large));
        Assert.False(sessions.TryCharge(small));
        Assert.False(sessions.Close(large)!.TryHold(default, []));
        Assert.True(sessions.TryCharge(small));
    }
}
