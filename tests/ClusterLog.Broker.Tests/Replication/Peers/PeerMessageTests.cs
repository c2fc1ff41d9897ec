using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Broker.Controllers.Compaction;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Controllers.Sessions;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Controllers.Transactions;
using ClusterLog.Broker.Hosting.Joining;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Replication.Peers;

/// <summary>Pins the bytes that brokers of different versions exchange.</summary>
public sealed class PeerMessageTests
{
    [Fact]
    public void Requests_HaveTheirGoldenBytes()
    {
        AssertBytes("920207", new FoundingRequest(7), FoundingQuestion.Call.Kind);
        AssertBytes("920791920509", new LagRequest([new(new(5), 9)]), LagQuestion.Call.Kind);
        AssertBytes("930805C40101", new LetterRequest(new(5), new([1])), LetterQuestion.Call.Kind);
        AssertBytes("920B920506", new ProbeRequest([new(5), new(6)]), PartitionProbe.Call.Kind);
        AssertBytes("92719193A1740105", new ParentQuestions([new("t", 1, 5)]), ParentProbe.Call.Kind);
        AssertBytes(
            "93779193A1740105C3", new HeldKeyQuestions([new("t", 1, 5)], Sorts: true), ParentProbe.KeysCall.Kind);
        AssertBytes("919192069107", new HeldKeyAnswers([new(ParentState.Listed, [7])]));
        AssertBytes(
            "9772A174C410" + new string('0', 32) + "01C401020304",
            new KeyRequest("t", default, 1, [2], 3, 4),
            KeyProbe.Call.Kind);
        AssertBytes("957305060791920102", new IdRequest(new(5), 6, 7, [new(1, 2)]), AncestorIds.Call.Kind);
        AssertBytes("93740506", new KeyPageRequest(new(5), 6), CompactedKeys.Call.Kind);
        AssertBytes("961C0501020304", new UploadRequest(new(5), new(1, 2), 3, 4), UploadQuorum.Call.Kind);
        AssertBytes(
            "9318009193050201", new SyncReport(default, [new(new(5), 2, (ReplicaHealth)1)]), SyncReport.Call.Kind);
        AssertBytes(
            "941800909195A17402C30304",
            new SyncReport(default, []) { Tenants = [new("t", 2, true, 3, 4)] },
            SyncReport.Call.Kind);
        AssertBytes(
            "9451020791920509",
            new ShareLeaderRequest(ShareOperation.Seek, new(7), [new(new(5), 9)]),
            ShareLeaders.Call.Kind);
        Assert.Equal("9105", Convert.ToHexString(LeavingNotice.Call.EncodeRequest(new()).Span));
        Assert.Equal("9106", Convert.ToHexString(MembersQuestion.Call.EncodeRequest(new()).Span));
    }

    [Fact]
    public void Responses_HaveTheirGoldenBytes()
    {
        AssertBytes("90", new NoFields());
        AssertBytes("920107", new FoundingResponse((FoundingAnswer)1, 7));
        AssertBytes("930307A16D", new MembersResponse(new(3), 7, "m"));
        AssertBytes("91919205FF", new LagResponse([new(5, -1)]));
        AssertBytes("919193000509", new ShareLeaderResponse([new(ErrorCode.None, 5, 9)]));
        AssertBytes("9200A16D", new LetterResponse(ErrorCode.None, "m"));
        AssertBytes("9400A16D0300", new MetadataResult(ErrorCode.None, "m", new(3)));
        AssertBytes("939101910291A0", new ProbeResponse([1], [2], [""]));
        AssertBytes("9490909090", new ProbeResponse([], [], []) { DiskBytes = [] });
    }

    [Fact]
    public void Calls_WithIrregularLayouts_HaveTheirReleasedBytes()
    {
        AssertCall(LoginTickets.Call, new("t"), "9211A174", new("u", 3), "9311A17503");
        AssertCall(LoginTickets.Call, new("t"), "9211A174", new("u", -1, true), "9411A175FFC3");
        AssertCall(ClockQuestion.Call, new(), "9116", new(5, 6), "93160506");
        AssertCall(MasterKeySurvey.Call, new(), "913B", new(-1), "923BFF");
        AssertCall(SilenceVote.Call, new(3), "924103", new(true), "C3");
        AssertCall(SyncReport.Call, new(default, []), "93180090", new(), "");
        AssertCall(CatalogPeers.Call, new(new(7), true, "t"), "941007C3A174", new([1, 2]), "920102");
        AssertCall(LeasedLetters.Call, new(new(5), "s", "t", 1, [2]), "961A05A173A174019102", new([2, -1]), "9202FF");
        AssertCall(
            DiskReport.Call, new(default, new HashSet<GroupId> { new(200) }), "93140091CCC8", new([5, 6]), "91920506");
        AssertCall(
            UploadQuorum.Call, new(new(5), new(1, 2), 3, 4), "961C0501020304", new(UploadQuorum.Vote.Found), "921C01");
        AssertCall(
            ParticipantLink.Call, new(new(5), new(new(1, 2), 3, true)), "930C059514010203C3", new(0, ""), "9200A0");
        AssertCall(PageQuestion.Call, new(new(5), 6, 7, true), "9575050607C3", new(null), "91C0");
        AssertCall(
            ChecksumQuestion.Call,
            new([new(5)]) { IncludesCopies = true },
            "936F9105C3",
            new([new(new(5), 1, [new(2, 3)]) { IsBehind = true }]),
            "919194050191920203C3");
    }

    [Fact]
    public async Task Router_AnswersItsCalls_RefusesMalformedOnes_AndPassesOthersOn()
    {
        var token = TestContext.Current.CancellationToken;
        var router = new PeerRouter(static (_, request, _) => new(request))
            .Add(SilenceVote.Call, static (peer, request) => new(peer.Value == request.Broker));

        Assert.Equal("C3", await AskAsync("924103"));
        Assert.Equal("917F", await AskAsync("917F"));
        await Assert.ThrowsAsync<InvalidDataException>(() => AskAsync("9241A0"));
        Assert.Throws<ArgumentException>(() => router.Add(SilenceVote.Call, static (_, _) => new(true)));

        async Task<string> AskAsync(string hex) =>
            Convert.ToHexString((await router.AnswerAsync(new(3), Convert.FromHexString(hex), token)).Span);
    }

    private static void AssertCall<TRequest, TResponse>(
        PeerCall<TRequest, TResponse> call, TRequest request, string requestHex, TResponse response, string responseHex)
        where TRequest : class, IPeerMessage<TRequest>
        where TResponse : class, IPeerMessage<TResponse>
    {
        var readRequest = call.DecodeRequest(call.EncodeRequest(request))!;
        var readResponse = call.DecodeResponse(call.EncodeResponse(response))!;
        Assert.Equal(requestHex, Convert.ToHexString(call.EncodeRequest(readRequest).Span));
        Assert.Equal(responseHex, Convert.ToHexString(call.EncodeResponse(readResponse).Span));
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
