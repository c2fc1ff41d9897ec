using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Transactions;

public sealed class LargeTransactionTests
{
    private TransactionTable _table = new();

    [Fact]
    public void Add_OfAnEarlierRelease_KeepsItsLimit() =>
        Assert.Equal(ErrorCode.InvalidArgument, Open("old", 1_001, TransactionVerb.Add));

    [Fact]
    public void AddMany_BeyondTheLimits_RefusesOnlyLargeTransactions()
    {
        Assert.Equal(ErrorCode.InvalidArgument, Open("huge", TransactionTable.ParticipantsMax + 1));
        for (var i = 0; i < 54; i++)
        {
            Assert.Equal(ErrorCode.None, Open($"job-{i}", TransactionTable.ParticipantsMax));
        }

        _table = TransactionCodec.DecodeTable(TransactionCodec.Encode(_table));

        Assert.Equal(ErrorCode.TooManyRequests, Open("late", TransactionTable.ParticipantsMax));
        Assert.Equal(ErrorCode.None, Open("small", 1_000));
    }

    private ErrorCode Open(string id, int participants, TransactionVerb verb = TransactionVerb.AddMany)
    {
        var producer = _table.Apply(new(1), new(TransactionVerb.Init, id, new(1, 0))).State!.Producer;
        var add = new TransactionCommand(verb, id, producer, producer.Id)
        {
            Participants = [.. Enumerable.Range(1, participants).Select(static number => new GroupId((ulong)number))],
        };
        return _table.Apply(new(2), TransactionCodec.DecodeCommand(TransactionCodec.Encode(add))).Error;
    }
}
