using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Google.Protobuf;
using Grpc.Core;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class RequestWeightTests
{
    [Fact]
    public void Check_LargestValidPublish_IsAccepted() =>
        Assert.Null(Check(Publish(PubSubLimits.MessagesMax, PubSubLimits.AttributesMax)));

    [Theory]
    [InlineData(0x12, 0, "too many fields")]
    [InlineData(0x78, 0, "too many fields")]
    [InlineData(0x7B, 0x7C, "not valid")]
    public void Check_EmptyMessagesUnknownFieldsOrGroups_AreRefused(byte tag, byte value, string expected)
    {
        var request = new byte[1 << 20];
        for (var i = 0; i < request.Length; i++)
        {
            request[i] = i % 2 == 0 ? tag : value;
        }

        Assert.Contains(expected, Assert.IsType<RpcException>(Check(request)).Status.Detail);
    }

    [Fact]
    public void Check_MutatedRequests_FailOnlyAsInvalid()
    {
        var random = new Random(1);
        for (var round = 0; round < 2_000; round++)
        {
            var request = Publish(messages: 3, attributes: 3);
            request[random.Next(request.Length)] = (byte)random.Next();

            var error = Check(request);

            Assert.True(error is null or RpcException { StatusCode: StatusCode.InvalidArgument }, $"{round}: {error}");
        }
    }

    private static Exception? Check(byte[] request) =>
        Record.Exception(() => RequestWeight.Check(request, PublishRequest.Descriptor));

    private static byte[] Publish(int messages, int attributes)
    {
        var message = new PubsubMessage { Data = ByteString.CopyFromUtf8("x"), OrderingKey = "k", PublishTime = new() };
        message.Attributes.Add(Enumerable.Range(0, attributes).ToDictionary(i => $"{i}", _ => "v"));
        return new PublishRequest { Topic = "t", Messages = { Enumerable.Repeat(message, messages) } }.ToByteArray();
    }
}
