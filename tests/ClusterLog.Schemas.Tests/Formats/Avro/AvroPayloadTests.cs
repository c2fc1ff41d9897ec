using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Tests.Formats.Avro;

public sealed class AvroPayloadTests
{
    private const string Money = "{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}";
    private const string Millis = "{'type':'long','logicalType':'timestamp-millis'}";
    private const string Uuid = "{'type':'fixed','name':'U','size':16,'logicalType':'uuid'}";
    private const string Ints = "{'type':'array','items':'int'}";
    private const string Linked = "{'type':'record','name':'R','fields':[{'name':'next','type':['null','R']}]}";
    private const string Order =
        "{'type':'record','name':'Order','fields':[{'name':'id','type':'int'},"
        + "{'name':'tags','type':{'type':'array','items':'string'},'default':['x']}]}";

    [Theory]
    [InlineData("'long'", "feffffffffffffffff01", "9223372036854775807")]
    [InlineData("'float'", "cdcccc3d", "0.1")]
    [InlineData("'float'", "0000c07f", "'NaN'")]
    [InlineData("'float'", "0100c07f", "'NaN:7fc00001'")]
    [InlineData("'double'", "0000000000000080", "-0")]
    [InlineData("'double'", "000000000000f0ff", "'-Infinity'")]
    [InlineData("'bytes'", "6869", "'hi'")]
    [InlineData("'bytes'", "", "''")]
    [InlineData("['null','bytes']", "02046869", "'hi'")]
    [InlineData("['null','string','long']", "040a", "5")]
    [InlineData("['int','long']", "020a", "{'long':5}")]
    [InlineData("['string','float']", "020000c07f", "{'float':'NaN'}")]
    [InlineData("['null',{'type':'map','values':'null'}]", "0202086e756c6c00", "{'map':{'null':null}}")]
    [InlineData("{'type':'int','logicalType':'date'}", "01", "'1969-12-31'")]
    [InlineData("{'type':'int','logicalType':'date'}", "feffffff0f", "2147483647")]
    [InlineData("{'type':'int','logicalType':'time-millis'}", "d20f", "'00:00:01.001'")]
    [InlineData(Millis, "01", "'1969-12-31T23:59:59.999Z'")]
    [InlineData("{'type':'long','logicalType':'local-timestamp-nanos'}", "02", "'1970-01-01T00:00:00.000000001'")]
    [InlineData(Money, "3039", "123.45")]
    [InlineData(Money, "ff", "-0.01")]
    [InlineData("{'type':'fixed','name':'F','size':3,'logicalType':'decimal','precision':4}", "fffffe", "-2")]
    [InlineData(Uuid, "123e4567e89b12d3a456426614174000", "'123e4567-e89b-12d3-a456-426614174000'")]
    public void DecodeAndEncode_Value_HasItsReadableForm(string type, string hex, string json)
    {
        Assert.Equal(AvroText.Json(json), AvroText.Decode(AvroText.Parse(type), Convert.FromHexString(hex)));
        Encode_OtherForm_IsAccepted(type, json, hex);
    }

    [Theory]
    [InlineData("ff80", "-1.28")]
    [InlineData("0001", "0.01")]
    public void Decode_PaddedDecimal_IsANumber(string hex, string json) =>
        Assert.Equal(json, AvroText.Decode(AvroText.Parse(Money), Convert.FromHexString(hex)));

    [Theory]
    [InlineData("['null','string']", "{'string':'a'}", "020261")]
    [InlineData("['float','long']", "16777217", "0282808010")]
    [InlineData("['null'," + Order + "]", "{'Order':{'id':1,'tags':[]}}", "020200")]
    [InlineData(Order, "{'id':1}", "0202027800")]
    [InlineData("['null'," + Millis + "]", "1", "0202")]
    [InlineData(Millis, "'1970-01-01T01:00:00.001000+01:00'", "02")]
    [InlineData(Millis, "'1970-01-01T00:00:00'", "00")]
    [InlineData(Money, "'123.45'", "3039")]
    [InlineData(Money, "1.2345e2", "3039")]
    [InlineData(Money, "'\\u0030\\u0039'", "3039")]
    [InlineData(Money, "'ÿ'", "ff")]
    public void Encode_OtherForm_IsAccepted(string type, string json, string hex) =>
        Assert.Equal(hex, Convert.ToHexStringLower(AvroText.Encode(AvroText.Parse(type), AvroText.Json(json))));

    [Theory]
    [InlineData(Order, "{'id':1,'tag':[]}", "Field tag: record 'Order' has no such field")]
    [InlineData(Order, "{}", "Field id: it is missing")]
    [InlineData(Order, "{'id':1,'id':2}", "Field id: it is given twice")]
    [InlineData("['null'," + Order + "]", "{'id':1,'tags':['a',2]}", "Field tags[1]: expected string, but found 2")]
    [InlineData("['null','int']", "'x'", "expected union [null, int]")]
    [InlineData("'int'", "2147483648", "expected int")]
    [InlineData("'float'", "1e39", "expected float")]
    [InlineData("'bytes'", "'€'", "U+00FF")]
    [InlineData("'string'", "'\\ud800'", "Unicode")]
    [InlineData(Millis, "'1970-01-01T00:00:00.0001Z'", "such as 1970-01-01T00:00:00.000Z")]
    [InlineData(Money, "0.001", "scale 2")]
    [InlineData(Money, "1e7", "precision 9")]
    [InlineData(Money, "1e99999999999", "precision 9")]
    [InlineData(Money, "'12'", "as a JSON number")]
    public void Encode_WrongValue_SaysWhy(string type, string json, string reason)
    {
        var error = Assert.Throws<SchemaException>(() => AvroText.Encode(AvroText.Parse(type), AvroText.Json(json)));
        Assert.Contains(reason, error.Message);
    }

    [Theory]
    [InlineData(Order, "020402610261", "Field tags: expected array")]
    [InlineData(Order, "0204026102ff00", "Field tags[1]: the string is not valid UTF-8")]
    [InlineData("'int'", "0200", "1 extra byte")]
    [InlineData("'int'", "8080808010", "expected int")]
    [InlineData("'long'", "ffffffffffffffffff02", "expected long")]
    [InlineData("'boolean'", "02", "expected boolean")]
    [InlineData("'string'", "01", "expected string")]
    [InlineData("'string'", "feffffffffffffffff01", "expected string")]
    [InlineData("['null','int']", "04", "no index 2")]
    [InlineData(Ints, "ffffffffffffffffff01", "expected array")]
    [InlineData(Ints, "01040200", "states 2 bytes but has 1")]
    [InlineData("{'type':'array','items':'null'}", "feffffffffffffffff0100", "values")]
    [InlineData("{'type':'map','values':'int'}", "02020a", "Field ['?']: expected int")]
    public void ValidateAndDecode_InvalidPayload_SayWhy(string type, string hex, string reason)
    {
        var (schema, payload) = (AvroText.Parse(type), Convert.FromHexString(hex));
        Assert.Contains(reason, schema.Validate(payload));
        Assert.Contains(reason, Assert.Throws<SchemaException>(() => AvroText.Decode(schema, payload)).Message);
    }

    [Fact]
    public void Decode_SeveralBlocks_JoinsThem() =>
        Assert.Equal("[1,2]", AvroText.Decode(AvroText.Parse(Ints), Convert.FromHexString("010202020400")));

    [Fact]
    public void Recursion_AtAndBeyondTheLimit_IsAcceptedAndRefused()
    {
        var schema = AvroText.Parse(Linked);
        byte[] deepest = [.. Enumerable.Repeat((byte)2, SchemaLimits.PayloadDepthMax - 1), 0];
        var json = AvroText.Decode(schema, deepest);

        Assert.Equal(deepest, AvroText.Encode(schema, json));
        Assert.Contains("deeper", schema.Validate([2, .. deepest]));
        Encode_WrongValue_SaysWhy(Linked, $"{{'next':{json}}}", "deeper");
    }

    [Fact]
    public void Encode_ExponentiallyManyChoices_Stops()
    {
        var inner = AvroText.Record("{'name':'next','type':['R','Q']}", "Q");
        var json = Enumerable.Range(0, 60).Aggregate("1", (next, _) => $"{{'next':{next}}}");
        Encode_WrongValue_SaysWhy(AvroText.Record($"{{'name':'next','type':['R',{inner}]}}"), json, "too many steps");
    }

    [Fact]
    public void Validate_ValidPayload_AllocatesNothing()
    {
        var schema = AvroText.Parse(Order);
        var payload = Convert.FromHexString("0202027800");
        Assert.Null(schema.Validate(payload));

        var before = GC.GetAllocatedBytesForCurrentThread();
        var problem = schema.Validate(payload);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Null(problem);
        Assert.Equal(0, allocated);
    }
}
