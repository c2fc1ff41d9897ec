using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Tests.Frames;

/// <summary>The form of a request that names its trace.</summary>
public class TracedRequestTests
{
    private static readonly TraceContext Trace = new("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", "vendor=1");

    [Fact]
    public void Read_OfATracedRequest_GivesTheOneWithinAndItsTrace()
    {
        var reader = new WireReader(Write(Trace));

        Assert.True(RequestFrame.TryReadHeader(ref reader, out var header));
        Assert.Equal(new RequestHeader(ApiKey.DeleteTopic, 1, 7) { BodyFields = 2, Trace = Trace }, header);
        Assert.True(RequestFrame.TryReadBody<DeleteTopicRequest>(ref reader, header, out var body));
        Assert.Equal(new DeleteTopicRequest("orders", 30), body);
    }

    [Fact]
    public void Write_WithoutATrace_IsAsEver()
    {
        var reader = new WireReader(Write(null));

        Assert.True(RequestFrame.TryReadHeader(ref reader, out var header));
        Assert.Equal(new RequestHeader(ApiKey.DeleteTopic, 1, 7) { BodyFields = 2 }, header);
    }

    [Fact]
    public void Read_OfATracedRequestThatEndsEarly_Fails()
    {
        var whole = Write(Trace);
        for (var length = 0; length < whole.Length; length++)
        {
            var reader = new WireReader(whole[..length]);
            Assert.False(
                RequestFrame.TryReadHeader(ref reader, out var header)
                && RequestFrame.TryReadBody<DeleteTopicRequest>(ref reader, header, out _));
        }
    }

    // Of a version that is not known here nothing is read but what every request has: the answer says that it is not served.
    [Fact]
    public void Read_OfALaterVersion_GivesTheOuterRequest()
    {
        var frame = Write(Trace);
        frame.Span[4] = 2;
        var reader = new WireReader(frame);

        Assert.True(RequestFrame.TryReadHeader(ref reader, out var header));
        Assert.Equal(new RequestHeader(ApiKey.Traced, 2, 7) { BodyFields = 6 }, header);
        Assert.Equal(ErrorCode.UnknownApi, ApiRegistry.Check(header.Api, header.Version));
    }

    /// <summary>The frame without its length: an array header, the api as three bytes, the version, the correlation id.</summary>
    private static Memory<byte> Write(TraceContext? trace)
    {
        var output = new ArrayBufferWriter<byte>();
        using var scratch = new FrameBuffer();
        RequestFrame.Write(output, scratch, 7, new DeleteTopicRequest("orders", 30), trace);
        return output.WrittenMemory[FrameReader.PrefixBytes..].ToArray();
    }
}
