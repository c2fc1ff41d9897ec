using System.ComponentModel;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterLog.Client.Hosting;
using MessagePack;

namespace ClusterLog.Client.Testing.Tests.Messages;

public sealed partial class FormatTests
{
    private static readonly MessageSerializer Lenient = MessageSerializer.Json();

    public static TheoryData<bool> BothStrictFormats => [false, true];

    public enum Level
    {
        Low,
        VeryHigh,
        [JsonStringEnumMemberName("n/a")]
        Unknown,
    }

    [Flags]
    public enum Rights
    {
        Read = 1,
        Write = 2,
    }

    public interface IEvent;

    [Theory]
    [InlineData(typeof(Place), "order.place")]
    [InlineData(typeof(Task), null)]
    [InlineData(typeof(Place[]), null)]
    [InlineData(typeof(Ticket), "ClusterLog.Client.Testing.Tests.Messages.FormatTests.Ticket")]
    [InlineData(typeof(Envelope<Place>), "envelope<order.place>")]
    [InlineData(typeof(Envelope<List<int>>), "envelope<System.Collections.Generic.List<System.Int32>>")]
    public void NameOf_IsTheAttributesOrTheFullName(Type type, string? name) =>
        Assert.Equal(name, MessageTypes.NameOf(type));

    [Fact]
    public void Json_WithOtherOptionsThanTheSenders_ReadsAnyCaseAndEnumForm()
    {
        var named = MessageSerializer.Json(new() { Converters = { new JsonStringEnumConverter() } });
        var snake = MessageSerializer.Json(
            new() { Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) } });

        Assert.Equal(new Place("o", 9), Read<Place>(named, """{"orderId":"o","total":9}"""));
        Assert.Equal(Level.VeryHigh, Read<Ticket>(named, """{"id":1,"level":1}""").Level);
        Assert.Equal(Level.VeryHigh, Read<Ticket>(Lenient, """{"ID":1,"level":"veryHIGH"}""").Level);
        Assert.Equal(Level.Unknown, Read<Level?>(Lenient, "\"n/a\""));
        Assert.Equal(Level.VeryHigh, Read<Level>(snake, "\"very_high\""));
        Assert.Equal(Rights.Read | Rights.Write, Read<Rights>(Lenient, "\"read, write\""));
        Assert.Equal([Level.Low, Level.Unknown], Read<Dictionary<Level, int>>(Lenient, """{"LOW":1,"2":2}""").Keys);
        Assert.Equal((Level)9, Read<Level>(Lenient, "9"));
        Assert.Throws<JsonException>(() => Read<Level>(Lenient, "\"Low, VeryHigh\""));
        Assert.Throws<JsonException>(() => Read<Ticket>(Lenient, """{"id":1,"level":null}"""));
    }

    [Fact]
    public void Json_Discriminator_IsWrittenForADerivedTypeAndReadAnywhere()
    {
        Assert.StartsWith("""{"$type":"refund",""", Write(Lenient, new Refund("o", 2)));
        Assert.Equal(new Refund("o", 2), Read<OrderEvent>(Lenient, """{"id":"o","amount":2,"$type":"refund"}"""));
        Assert.Equal(new Refund("o", 2), Read<Refund>(Lenient, """{"id":"o","amount":2}"""));
        Assert.Throws<JsonException>(() => Read<Refund>(Lenient, """{"$type":"delay","id":"o","days":2}"""));
        Assert.Equal("""{"id":1,"level":0,"note":null}""", Write<IEvent>(Lenient, new Ticket(1, Level.Low)));
    }

    [Theory]
    [InlineData("""{"order_id":"o","sum":9}""")]
    [InlineData("""{"$type":"x","nested":{"orderId":"o"}}""")]
    [InlineData("{}")]
    public void Json_WithNoneOfTheMembers_IsRefused(string json)
    {
        Assert.Contains("none of the members", Assert.Throws<JsonException>(() => Read<Place>(Lenient, json)).Message);
        Assert.Throws<JsonException>(() => Read<List<Place>>(Lenient, $"[{json}]"));
    }

    [Fact]
    public void Json_WithSomeOfTheMembers_GetsDefaultsAsReleased()
    {
        Assert.Equal(new Place("o", 0), Read<Place>(Lenient, """{"extra":1,"orderId":"o"}"""));
        Assert.Equal(3, Read<Job>(Lenient, "{}").Retries);
        Assert.Empty(Read<List<Place>>(Lenient, "[]"));
    }

    [Fact]
    public void MessagePack_WithNoneOfTheMembers_IsRefused()
    {
        var format = MessageSerializer.MessagePack;
        var read = format.ReaderOf<Cancel>(typeof(Cancel));

        Assert.Equal("o", read(format.Write(default, new Place("o", 1)).Value!.Value).OrderId);
        Assert.Throws<MessagePackSerializationException>(
            () => read(format.Write(default, new Invoice(1)).Value!.Value));
    }

    [Theory]
    [MemberData(nameof(BothStrictFormats))]
    public void Strict_RefusesWhatIsMissingNullOrUndefined(bool isGenerated)
    {
        var strict = Strict(isGenerated);

        Assert.Equal(new Ticket(1, Level.Low), Read<Ticket>(strict, """{"id":1,"level":"low","new":true}"""));
        Assert.Equivalent(new Job { Name = "a" }, Read<Job>(strict, """{"name":"a","size":0}"""));
        Assert.Equal(new Refund("o", 2), Read<OrderEvent>(strict, """{"id":"o","amount":2,"$type":"refund"}"""));
        Assert.Contains("'level'", Assert.Throws<JsonException>(() => Read<Ticket>(strict, """{"id":1}""")).Message);
        Assert.Throws<JsonException>(() => Read<Ticket>(strict, """{"id":1,"level":9}"""));
        Assert.Throws<JsonException>(() => Read<Place>(strict, """{"orderId":null,"total":1}"""));
        Assert.Throws<JsonException>(() => Read<Job>(strict, """{"name":"a"}"""));
        Assert.Throws<JsonException>(() => Read<Job>(strict, """{"size":1}"""));
        Assert.Throws<JsonException>(() => Read<Envelope<Place>>(strict, """{"body":{"orderId":"o"}}"""));
    }

    [Theory]
    [MemberData(nameof(BothStrictFormats))]
    public void Strict_RefusesToSendWhatNoHandlerWouldGetEqual(bool isGenerated)
    {
        var strict = Strict(isGenerated);

        Assert.Throws<NotSupportedException>(() => Write(strict, new Place(null!, 1)));
        Assert.Throws<NotSupportedException>(() => Write(strict, new Ticket(1, (Level)9)));
        Assert.Throws<NotSupportedException>(() => Write(strict, new Envelope<object>(5)));
        Assert.Equal("""{"body":{"item1":1,"item2":2}}""", Write(strict, new Envelope<(int, int)>((1, 2))));
        Assert.StartsWith("""{"$type":"refund",""", Write(strict, new Refund("o", 2)));
    }

    [Theory]
    [MemberData(nameof(BothStrictFormats))]
    public void Strict_ReadsNullableEnums(bool isGenerated)
    {
        var strict = Strict(isGenerated);
        var levels = Read<Envelope<List<Level?>>>(strict, """{"body":["veryhigh",0,null]}""");

        Assert.Equal([Level.VeryHigh, Level.Low, null], levels.Body);
        Assert.Equal("""{"body":[1,0,null]}""", Write(strict, levels));
        Assert.Null(Read<Envelope<Level?>>(strict, """{"body":null}""").Body);
        Assert.Throws<JsonException>(() => Read<Envelope<Level?>>(strict, """{"body":9}"""));
    }

    [Theory]
    [MemberData(nameof(BothStrictFormats))]
    public void Strict_GivesAMissingMemberItsDeclaredDefault(bool isGenerated)
    {
        var limits = Read<Limits>(Strict(isGenerated), """{"id":1,"days":0}""");

        Assert.Equal((0, 5m, Level.VeryHigh, "EUR"), (limits.Days, limits.Amount, limits.Level, limits.Currency));
        Assert.Equal(3, Read<Limits>(Strict(isGenerated), """{"id":1}""").Days);
    }

    [Theory]
    [MemberData(nameof(BothStrictFormats))]
    public void Strict_RefusesANullItemUnlessItsTypeAllowsIt(bool isGenerated)
    {
        var strict = Strict(isGenerated);

        Assert.Null(Read<Lists>(strict, """{"tags":["a"],"notes":[null],"byName":{"a":[]}}""").Notes.Single());
        Assert.Throws<JsonException>(() => Read<Lists>(strict, """{"tags":[null],"notes":[]}"""));
        Assert.Throws<JsonException>(() => Read<Lists>(strict, """{"tags":[],"notes":[],"byName":{"a":null}}"""));
        Assert.Throws<JsonException>(() => Read<Lists>(strict, """{"tags":[],"notes":[],"byName":{"a":[null]}}"""));
        Assert.Throws<NotSupportedException>(() => Write(strict, new Lists([null!], [])));
    }

    [Theory]
    [MemberData(nameof(BothStrictFormats))]
    public void Strict_RefusesToSendDataInAPropertyThatIsNotPublic(bool isGenerated)
    {
        var strict = Strict(isGenerated);

        Assert.Equal("""{"id":1,"kept":2}""", Write(strict, new Guarded(1) { Kept = 2, Cache = "c" }));
        Assert.Throws<NotSupportedException>(() => Write(strict, new Guarded(1) { Count = 2 }));
    }

    [Fact]
    public void Strict_WithOptionsThatOmitDefaults_ReadsWhatItWrites()
    {
        var strict = MessageSerializer.StrictJson(
            new JsonSerializerOptions { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault });

        Assert.Equal(new Place("o", 0), Read<Place>(strict, Write(strict, new Place("o", 0))));
        Assert.Throws<JsonException>(() => Read<Place>(strict, """{"total":1}"""));
    }

    private static MessageSerializer Strict(bool isGenerated) =>
        isGenerated ? MessageSerializer.StrictJson(Generated.Default) : MessageSerializer.StrictJson();

    private static T Read<T>(MessageSerializer format, string json) =>
        format.ReaderOf<T>(typeof(T))(Encoding.UTF8.GetBytes(json));

    private static string Write<T>(MessageSerializer format, T message) =>
        Encoding.UTF8.GetString(format.Write(default, message).Value!.Value.Span);

    public sealed record Ticket(int Id, Level Level, string? Note = null) : IEvent;

    [MessageType("envelope")]
    public sealed record Envelope<T>(T Body);

    public sealed class Job
    {
        public string Name { get; set; } = "";

        public int Size { get; set; }

        public string? Note { get; set; }

        [DefaultValue(3)]
        public int Retries { get; set; } = 3;
    }

    public sealed record Lists(List<string> Tags, string?[] Notes, IDictionary<string, string[]>? ByName = null);

    public sealed record Limits(int Id)
    {
        [DefaultValue(3)]
        public int Days { get; set; }

        [DefaultValue(5)]
        public decimal Amount { get; set; }

        [DefaultValue(1)]
        public Level Level { get; set; }

        [DefaultValue("EUR")]
        public string? Currency { get; set; }
    }

    public sealed record Guarded(int Id)
    {
        internal int Count { get; set; }

        [JsonInclude]
        internal int Kept { get; set; }

        [JsonIgnore]
        internal string? Cache { get; set; }
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Ticket))]
    [JsonSerializable(typeof(Job))]
    [JsonSerializable(typeof(Lists))]
    [JsonSerializable(typeof(Limits))]
    [JsonSerializable(typeof(Guarded))]
    [JsonSerializable(typeof(OrderEvent))]
    [JsonSerializable(typeof(Envelope<Place>))]
    [JsonSerializable(typeof(Envelope<Level?>))]
    [JsonSerializable(typeof(Envelope<List<Level?>>))]
    [JsonSerializable(typeof(Envelope<object>))]
    [JsonSerializable(typeof(Envelope<(int, int)>))]
    private sealed partial class Generated : JsonSerializerContext;
}
