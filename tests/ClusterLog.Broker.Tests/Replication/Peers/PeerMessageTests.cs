using System.Buffers;
using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Joining;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Replication.Peers;

/// <summary>Pins the bytes that brokers of different versions exchange.</summary>
public sealed class PeerMessageTests
{
    [Fact]
    public void Requests_HaveTheirGoldenBytes()
    {
        AssertBytes("920207", new FoundingRequest(7), FoundingQuestion.Kind);
        AssertBytes("920791920509", new LagRequest([new(new(5), 9)]), LagQuestion.Kind);
        AssertBytes("930805C40101", new LetterRequest(new(5), new ReadOnlySequence<byte>([1])), LetterQuestion.Kind);
        AssertBytes("920B920506", new ProbeRequest([new(5), new(6)]), PartitionProbe.Kind);
        AssertBytes("961C0501020304", new UploadRequest(new(5), new(1, 2), 3, 4), UploadQuorum.Kind);
        AssertBytes("9318009193050201", new SyncReport(default, [new(new(5), 2, (ReplicaHealth)1)]), SyncReport.Kind);
        AssertBytes(
            "941800909195A17402C30304",
            new SyncReport(default, []) { Tenants = [new("t", 2, true, 3, 4)] },
            SyncReport.Kind);
        AssertBytes(
            "9451020791920509",
            new ShareLeaderRequest(ShareOperation.Seek, new(7), [new(new(5), 9)]),
            ShareLeaders.Kind);
        Assert.Equal("9105", Convert.ToHexString(LeavingNotice.Encode().Span));
        Assert.Equal("9106", Convert.ToHexString(MembersQuestion.EncodeRequest().Span));
    }

    [Fact]
    public void Responses_HaveTheirGoldenBytes()
    {
        AssertBytes("90", new LeavingResponse());
        AssertBytes("920107", new FoundingResponse((FoundingAnswer)1, 7));
        AssertBytes("930307A16D", new MembersResponse(new(3), 7, "m"));
        AssertBytes("91919205FF", new LagResponse([new(5, -1)]));
        AssertBytes("919193000509", new ShareLeaderResponse([new(ErrorCode.None, 5, 9)]));
        AssertBytes("9200A16D", new LetterResponse(ErrorCode.None, "m"));
        AssertBytes("9400A16D0300", new MetadataResult(ErrorCode.None, "m", new(3)));
        AssertBytes("939101910291A0", new ProbeResponse([1], [2], [""]));
        AssertBytes("9490909090", new ProbeResponse([], [], []) { DiskBytes = [] });
    }

    private static void AssertBytes<T>(string hex, T message, int? kind = null)
        where T : class, IPeerMessage<T>
    {
        var bytes = PeerMessage.Encode(message, kind);
        Assert.Equal(hex, Convert.ToHexString(bytes.Span));
        Assert.Equal(WireDump.Of(message), WireDump.Of(PeerMessage.Decode<T>(bytes, kind)));
        Assert.Null(PeerMessage.Decode<T>(bytes[..^1], kind));
    }
}
