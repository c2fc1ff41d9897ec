using System.Buffers;
using MessagePack;
using MessagePack.Resolvers;

namespace ClusterLog.Client.Tests.Serializing;

public sealed class MessagePackSerializerTests
{
    private enum Stage
    {
        Open,
        Paid,
    }

    [Fact]
    public void Serialize_PublicOrPrivateRecord_IsAMapByMemberName()
    {
        const string Expected = "82A2496401A44E616D65A161";
        AssertRoundTrip(new Item(1, "a"), Expected);
        AssertRoundTrip(new PrivateItem(1, "a"), Expected);
    }

    [Fact]
    public void Serialize_AttributedType_FollowsItsKeys() => AssertRoundTrip(new KeyedItem(1, "a"), "9201A161");

    [Fact]
    public void Serialize_PublicClass_OmitsPrivateMembers() =>
        Assert.Equal("""{"Id":7}""", MessagePackSerializer.ConvertToJson(
            Serialize(Serializers.MessagePack<Account>(), new() { Id = 7 }), cancellationToken: TestContext.Current.CancellationToken));

    [Fact]
    public void Deserialize_ClassWithNestedTypes_RestoresEveryMember()
    {
        var serializer = Serializers.MessagePack<Basket>();
        var basket = new Basket { Stage = Stage.Paid, Items = [new(1, "é")], Prices = new() { ["é"] = 1.25m }, Due = new(2030, 1, 2) };
        Assert.Equivalent(basket, serializer.Deserialize(Serialize(serializer, basket)), strict: true);
    }

    [Fact]
    public void Deserialize_UnknownAndMissingMembers_AreTolerated() =>
        Assert.Equal(new Item(1, null), Serializers.MessagePack<Item>().Deserialize(Convert.FromHexString("82A2496401A1589102")));

    [Theory]
    [InlineData("")]
    [InlineData("3432")]
    [InlineData("C1")]
    [InlineData("9201")]
    [InlineData("DD7FFFFFFF")]
    [InlineData("DDFFFFFFFF")]
    [InlineData("C6FFFFFFFF")]
    public void Deserialize_NotExactlyOneValue_Throws(string hex) =>
        Assert.Throws<MessagePackSerializationException>(() => Serializers.MessagePack<object>().Deserialize(Convert.FromHexString(hex)));

    [Fact]
    public void Deserialize_DeepNesting_ThrowsInsteadOfOverflowingTheStack()
    {
        byte[] bytes = [.. Enumerable.Repeat((byte)0x91, 500_000), 1];
        Assert.All(
            [Serializers.MessagePack<object>(), Serializers.MessagePack<object>(MessagePackSerializerOptions.Standard)],
            serializer => Assert.Throws<MessagePackSerializationException>(() => serializer.Deserialize(bytes)));
    }

    [Fact]
    public void MessagePack_WithOptions_UsesThem()
    {
        var serializer = Serializers.MessagePack<Item>(ContractlessStandardResolver.Options.WithCompression(MessagePackCompression.Lz4BlockArray));
        var item = new Item(1, new string('a', 10_000));
        var bytes = Serialize(serializer, item);
        Assert.InRange(bytes.Length, 1, 1000);
        Assert.Equal(item, serializer.Deserialize(bytes));
    }

    private static void AssertRoundTrip<T>(T value, string hex)
    {
        var serializer = Serializers.MessagePack<T>();
        Assert.Equal(hex, Convert.ToHexString(Serialize(serializer, value)));
        Assert.Equal(value, serializer.Deserialize(Convert.FromHexString(hex)));
    }

    private static byte[] Serialize<T>(ISerializer<T> serializer, T value)
    {
        var output = new ArrayBufferWriter<byte>();
        serializer.Serialize(value, output);
        return output.WrittenSpan.ToArray();
    }

    public sealed record Item(int Id, string? Name);

    [MessagePackObject]
    public sealed record KeyedItem([property: Key(0)] int Id, [property: Key(1)] string Name);

    public sealed class Account
    {
        public int Id { get; set; }

        internal string Note { get; set; } = "not serialized";
    }

    private sealed record PrivateItem(int Id, string Name);

    private sealed class Basket
    {
        public Stage Stage { get; set; }

        public required List<PrivateItem> Items { get; init; }

        public Dictionary<string, decimal> Prices { get; init; } = [];

        public DateOnly? Due { get; init; }
    }
}
