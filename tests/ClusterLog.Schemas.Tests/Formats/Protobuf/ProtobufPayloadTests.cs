using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas.Formats.Protobuf;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;

namespace ClusterLog.Schemas.Tests.Formats.Protobuf;

public class ProtobufPayloadTests
{
    private static readonly ProtobufSchema Order = Protos.Parse(Protos.Order);
    private static readonly ProtobufSchema Legacy = Protos.Parse(Protos.Legacy);
    private static readonly TypeRegistry Registry =
        TypeRegistry.FromMessages(Duration.Descriptor, RandomMessages.Packed);

    [Fact]
    public void Payloads_OfRandomMessages_MatchGoogleProtobuf()
    {
        MessageDescriptor[] types =
        [
            FileDescriptorProto.Descriptor, UninterpretedOption.Descriptor, Api.Descriptor, Struct.Descriptor,
            Timestamp.Descriptor, Duration.Descriptor, FloatValue.Descriptor, UInt32Value.Descriptor,
        ];
        foreach (var type in types)
        {
            var schema = Protos.Parse(type.File);
            var indexes = type.Index == 0 ? new byte[] { 0 } : [2, (byte)(2 * type.Index)];
            for (var seed = 0; seed < 25; seed++)
            {
                var message = RandomMessages.Create(type, new Random(seed));
                var json = new JsonFormatter(new(false, Registry)).Format(message);

                var decoded = schema.ToJson([.. indexes, .. message.ToByteArray()]);
                var encoded = schema.ToPayload(json, type.FullName);

                var context = $"{type.Name}, seed {seed}:\n{json}\n{decoded}";
                Assert.True(message.Equals(new JsonParser(new(100, Registry)).Parse(decoded, type)), context);
                Assert.True(message.Equals(type.Parser.ParseFrom(encoded.AsSpan(indexes.Length))), context);
                Assert.Equal(indexes, encoded[..indexes.Length]);
            }
        }
    }

    [Fact]
    public void Payloads_OfALargeMessage_HaveTheBytesAndJsonOfGoogleProtobuf()
    {
        var message = DescriptorReflection.Descriptor.ToProto();
        var schema = Protos.Parse(DescriptorReflection.Descriptor);
        byte[] payload = [2, 2, .. message.ToByteArray()];

        Protos.AssertSameJson(message.ToString(), schema.ToJson(payload));
        Assert.Equal(payload, schema.ToPayload(message.ToString(), "FileDescriptorProto"));
    }

    [Theory]
    [InlineData("""{"orderId":"-1","remark":""}""", "08 ffffffffffffffffff01 1200")]
    [InlineData("""{"lines":{"-1":{"sku":"a"}},"deltas":["-2","1"]}""", "1a07 0801 1203 0a0161 2202 0302")]
    [InlineData("""{"state":"LOST","account":"0"}""", "28 ffffffffffffffffff01 39 0000000000000000")]
    [InlineData("""{"state":7,"token":"/w==","weight":0.1}""", "2807 4201ff 4d cdcccc3d")]
    [InlineData("""{"weight":"-Infinity","small":-2}""", "4d 000080ff 8d01 feffffff")]
    [InlineData("""{"at":"1970-01-01T00:00:01.000000002Z","ttl":"0s"}""", "5204 0801 1002 5a00")]
    [InlineData("""{"at":{"nanos":1000000000}}""", "5206 10 8094ebdc03")]
    [InlineData("""{"extra":{"@type":"x/y","@value":"AQ=="}}""", "6208 0a03782f79 120101")]
    [InlineData("""{"extra":{"@type":"/shop.Order","state":1}}""", "6211 0a0b2f73686f702e4f72646572 12022801")]
    [InlineData("""{"free":null,"count":"0","mask":"aB,c"}""", "6a02 0800 7200 7a08 0a03615f62 0a0163")]
    public void EncodeAndDecode_FollowTheJsonMapping(string json, string hex)
    {
        Assert.Equal(Protos.Hex("00" + hex), Order.ToPayload(json));
        Protos.AssertSameJson(json, Order.ToJson(Protos.Hex("00" + hex)));
    }

    [Theory]
    [InlineData(Protos.Legacy, """{"id":0,"part":[{}],"packed":[1],"[old.label]":""}""", "0800 2324 2a0101 a20600")]
    [InlineData(Protos.Edition, """{"id":0,"next":{"id":1},"plain":[1],"packed":[2]}""", "0800 13080114 1801 220102")]
    public void EncodeAndDecode_FollowLabelsAndFeatures(string text, string json, string hex)
    {
        var schema = Protos.Parse(text);

        Assert.Equal(Protos.Hex("00" + hex), schema.ToPayload(json));
        Protos.AssertSameJson(json, schema.ToJson(Protos.Hex("00" + hex)));
    }

    [Theory]
    [InlineData("""{"order_id":1e3,"note":null,"state":0}""", """{"orderId":"1000"}""")]
    [InlineData("""{"token":"_w","weight":"1.5","small":"2"}""", """{"token":"/w==","weight":1.5,"small":2}""")]
    [InlineData("""{"at":"2026-01-01T01:00:00.5+01:00"}""", """{"at":"2026-01-01T00:00:00.500Z"}""")]
    [InlineData("""{"ttl":"-0.25s"}""", """{"ttl":"-0.250s"}""")]
    [InlineData(
        """{"extra":{"@type":"/google.protobuf.Empty","value":{}}}""",
        """{"extra":{"@type":"/google.protobuf.Empty"}}""")]
    public void Encode_AcceptsOtherSpellings(string json, string expected) =>
        Protos.AssertSameJson(expected, Order.ToJson(Order.ToPayload(json)));

    [Theory]
    [InlineData("""{"parts":[{},{"nope":1}]}""", "parts[1] of shop.Order has the unknown field \"nope\"")]
    [InlineData("""{"lines":{"1":{"sku":2}}}""", "lines[\"1\"].sku of shop.Order must be a string")]
    [InlineData("""{"small":2147483648}""", "small of shop.Order must be a valid sfixed32")]
    [InlineData("""{"orderId":1.5}""", "order_id")]
    [InlineData("""{"weight":1e39}""", "weight")]
    [InlineData("""{"state":"GONE"}""", "valid shop.State")]
    [InlineData("""{"card":"","account":1}""", "both card and account")]
    [InlineData("""{"orderId":1,"order_id":1}""", "twice")]
    [InlineData("""{"at":"yesterday"}""", "must be a time")]
    [InlineData("""{"card":"\ud800"}""", "not valid Unicode")]
    [InlineData("""{"extra":{"@type":"x/y"}}""", "not in the schema")]
    [InlineData("[]", "must be an object")]
    public void Encode_Mismatch_NamesTheField(string json, string expected) =>
        Assert.Contains(expected, Assert.Throws<SchemaException>(() => Order.ToPayload(json)).Message);

    [Theory]
    [InlineData("00 0801 0802 f80101", """{"orderId":"2"}""")]
    [InlineData("00 2001 220102 2200", """{"deltas":["-1","1"]}""")]
    [InlineData("00 320161 39 0100000000000000", """{"account":"1"}""")]
    [InlineData("00 5a020801 5a021001", """{"ttl":"1.000000001s"}""")]
    [InlineData("00 1a05 12030a0161 1a00", """{"lines":{"0":{}}}""")]
    [InlineData("0200 0801", """{"orderId":"1"}""")]
    [InlineData("040002 0a0161", """{"sku":"a"}""")]
    [InlineData("040004 0801", """{"wrapped":true}""")]
    [InlineData("040000 0a0161", """{"sku":"a"}""")]
    [InlineData("040002 0801", """{"wrapped":true}""")]
    public void Decode_ReadsWhatAnyWriterMayWrite(string hex, string expected) =>
        Assert.Equal(expected, Order.ToJson(Protos.Hex(hex)));

    [Fact]
    public void Encode_NestedMessage_CountsMapEntries()
    {
        Assert.Equal(Protos.Hex("040004"), Order.ToPayload("{}", "shop.Order.Gift"));
        Assert.Throws<SchemaException>(() => Order.ToPayload("{}", "Order.LinesEntry"));
    }

    [Theory]
    [InlineData("", "message indexes")]
    [InlineData("01", "message indexes")]
    [InlineData("0202", "index 1 at level 1")]
    [InlineData("00 0a00", "order_id of shop.Order has wire type 2")]
    [InlineData("00 820100 820103 1201ff", "parts[1].note of shop.Order is not valid UTF-8")]
    [InlineData("00 1205 61", "note of shop.Order is truncated")]
    [InlineData("00 2201 80", "deltas of shop.Order is truncated")]
    [InlineData("00 08 ffffffffffffffffffff01", "more than 10 bytes")]
    [InlineData("00 00", "invalid tag")]
    [InlineData("00 fc01", "#31 of shop.Order ends a group")]
    public void Validate_InvalidPayload_NamesTheField(string hex, string expected)
    {
        Assert.Contains(expected, Order.Validate(Protos.Hex(hex)));
        Assert.Contains(expected, Assert.Throws<SchemaException>(() => Order.ToJson(Protos.Hex(hex))).Message);
    }

    [Fact]
    public void RequiredField_Missing_IsRefused()
    {
        const string Expected = "id of old.Item is required";

        Assert.Contains(Expected, Legacy.Validate([0]));
        Assert.Contains(Expected, Assert.Throws<SchemaException>(() => Legacy.ToPayload("{}")).Message);
    }

    [Fact]
    public void Nesting_IsLimited()
    {
        static string Nest(int depth) => depth == 1 ? "{}" : $$"""{"parts":[{{Nest(depth - 1)}}]}""";
        var deepest = Order.ToPayload(Nest(SchemaLimits.PayloadDepthMax));
        var wrapped = new BytesValue { Value = ByteString.CopyFrom(deepest.AsSpan(1)) }.ToByteArray();
        var groups = Protos.Hex("00" + string.Concat(Enumerable.Repeat("fb01", 100_000)));

        Assert.Equal(Nest(SchemaLimits.PayloadDepthMax), Order.ToJson(deepest));
        Assert.Contains("levels deep", Order.Validate([0, 0x82, 0x01, .. wrapped[1..]]));
        Assert.Contains("levels deep", Order.Validate(groups));
        Assert.Throws<SchemaException>(() => Order.ToPayload(Nest(SchemaLimits.PayloadDepthMax + 1)));
    }

    [Fact]
    public void Validate_ValidPayload_AllocatesNothing()
    {
        var payload = Legacy.ToPayload("""{"id":1,"part":[{"text":"a"}],"packed":[1,2],"[old.label]":"b"}""");
        Assert.Null(Legacy.Validate(payload));

        var before = GC.GetAllocatedBytesForCurrentThread();
        Legacy.Validate(payload);

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }
}
