using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.Foundation.Telemetry;

public sealed class LagQuestionTests
{
    [Fact]
    public void Request_WrittenAndRead_IsTheSame()
    {
        AskedOffset[] asked = [new(new GroupId(7), 0), new(new GroupId(ulong.MaxValue), long.MaxValue)];

        Assert.Equal(asked, LagQuestion.DecodeRequest(LagQuestion.EncodeRequest(asked)));
    }

    [Fact]
    public void Response_WrittenAndRead_IsTheSame()
    {
        OffsetLag[] lags = [new(12, 1_700_000_000_000), OffsetLag.NotLed, new(0, OffsetLag.Unknown)];

        Assert.Equal(lags, LagQuestion.DecodeResponse(LagQuestion.EncodeResponse(lags)));
    }

    [Fact]
    public void Decode_OfSomethingElse_IsNothing()
    {
        Assert.Null(LagQuestion.DecodeRequest(CleanQuestion.EncodeRequest([new GroupId(7)])));
        Assert.Null(LagQuestion.DecodeRequest(LagQuestion.EncodeRequest([new(new GroupId(7), 1)])[..^1]));
        Assert.Null(LagQuestion.DecodeResponse(new byte[] { 0x93, 0x00, 0x0a, 0xa3, 0x77, 0x68, 0x79 }));
        Assert.Null(LagQuestion.DecodeResponse(default));
    }

    [Fact]
    public void Request_OfMoreThanMayBeAsked_IsNotRead() => Assert.Null(LagQuestion.DecodeRequest(
        LagQuestion.EncodeRequest([.. Enumerable.Repeat(new AskedOffset(new GroupId(7), 1), LagQuestion.CountMax + 1)])));
}
