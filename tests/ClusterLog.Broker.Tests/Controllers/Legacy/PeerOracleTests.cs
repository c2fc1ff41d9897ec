using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Joining;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Controllers.Legacy;

[Trait("Category", "Sweep")]
public sealed class PeerOracleTests
{
    private readonly WireSamples _s = new(49);

    [Fact]
    public void NewCodecs_AgreeWithTheOldOnes()
    {
        for (var round = 0; round < 1000; round++)
        {
            var (groups, answers, id) = (_s.Next<GroupId[]>(), _s.Next<CleanAnswer[]>(), _s.Next<long>());
            var (asked, lags, group) = (_s.Next<AskedOffset[]>(), _s.Next<OffsetLag[]>(), _s.Next<GroupId>());
            var (answer, error, text) = (_s.Next<FoundingAnswer>(), _s.Next<ErrorCode>(), _s.Next<string>());
            var (batch, report) = (_s.Next<byte[]>(), _s.Next<SyncReport>());
            var known = new KnownMembers(_s.Next<LogIndex>(), id, KnownMembers.Read("1=a:1,2=b:2"));
            var rows = report.Replicas.Select(static r => new OldSyncReport.Entry(r.Group, r.Broker, r.Health));
            Same(OldCleanQuestion.EncodeRequest(groups), CleanQuestion.EncodeRequest(groups),
                b => OldCleanQuestion.DecodeRequest(b), b => CleanQuestion.DecodeRequest(b));
            Same(OldCleanQuestion.EncodeResponse(answers), CleanQuestion.EncodeResponse(answers),
                b => OldCleanQuestion.DecodeResponse(b), b => CleanQuestion.DecodeResponse(b));
            Same(OldLagQuestion.EncodeRequest(asked), LagQuestion.EncodeRequest(asked),
                b => OldLagQuestion.DecodeRequest(b), b => LagQuestion.DecodeRequest(b));
            Same(OldLagQuestion.EncodeResponse(lags), LagQuestion.EncodeResponse(lags),
                b => OldLagQuestion.DecodeResponse(b), b => LagQuestion.DecodeResponse(b));
            Same(OldFoundingQuestion.EncodeRequest(id), FoundingQuestion.EncodeRequest(id),
                b => OldFoundingQuestion.DecodeRequest(b), b => FoundingQuestion.DecodeRequest(b));
            Same(OldFoundingQuestion.EncodeResponse(answer, id), FoundingQuestion.EncodeResponse(answer, id),
                b => OldFoundingQuestion.DecodeResponse(b), b => FoundingQuestion.DecodeResponse(b));
            Same(OldLetterQuestion.EncodeRequest(group, batch), LetterQuestion.EncodeRequest(group, batch),
                b => Letter(OldLetterQuestion.DecodeRequest(b)), b => Letter(LetterQuestion.DecodeRequest(b)));
            Same(OldLetterQuestion.EncodeResponse(error, text), LetterQuestion.EncodeResponse(error, text),
                b => OldLetterQuestion.DecodeResponse(b), b => LetterQuestion.DecodeResponse(b));
            Same(OldMembersQuestion.EncodeResponse(known), MembersQuestion.EncodeResponse(known),
                b => OldMembersQuestion.DecodeResponse(b), b => MembersQuestion.DecodeResponse(b));
            Same(new OldSyncReport(report.Fitness, [.. rows]) { Tenants = report.Tenants }.Encode(), report.Encode(),
                b => OldSyncReport.Decode(b), b => SyncReport.Decode(b));
        }

        Assert.Equal(OldMembersQuestion.EncodeRequest().ToArray(), MembersQuestion.EncodeRequest().ToArray());
    }

    private static object? Letter((GroupId Group, Memory<byte> Batch)? letter) =>
        letter is { } one ? (one.Group, one.Batch.ToArray()) : null;

    // The old readers never looked at trailing fields. The new ones reject a message whose trailing fields are
    // malformed or missing, so a mutation must give the old value or the result for unreadable bytes.
    private void Same(
        ReadOnlyMemory<byte> was, ReadOnlyMemory<byte> now, Func<byte[], object?> old, Func<byte[], object?> read)
    {
        var bytes = was.ToArray();
        Assert.Equal(bytes, now.ToArray());
        byte[] extended = [(byte)(bytes[0] + 1), .. bytes[1..], 0x90];
        Assert.Equal(WireDump.Of(old(bytes)), WireDump.Of(read(bytes)));
        Assert.Equal(WireDump.Of(old(extended)), WireDump.Of(read(extended)));
        foreach (var mutated in _s.Mutations(bytes, 16))
        {
            var actual = WireDump.Of(read(mutated));
            var isRejected = actual == WireDump.Of(read(new byte[mutated.Length]));
            Assert.True(isRejected || actual == WireDump.Of(old(mutated)), Convert.ToHexString(mutated));
        }
    }
}
