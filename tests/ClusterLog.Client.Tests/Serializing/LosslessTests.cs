using System.Numerics;
using System.Text;
using System.Text.Json.Serialization;
using ClusterLog.Client.Serializing;
using MessagePack;

namespace ClusterLog.Client.Tests.Serializing;

public sealed partial class LosslessTests
{
    [Fact]
    public void Json_TuplesAndMembersWithoutPublicSetters_ComeBackEqual()
    {
        Assert.Equal((7, "cup"), RoundTrip((7, "cup")));
        Assert.Equal("a", RoundTrip(new Twin { Name = "a" }).Name);
        Assert.Equal((1, 2), RoundTrip<(int, int)?>((1, 2)));
        Assert.Equal(new Money(5), RoundTrip(new Money(5)));
        Assert.Equal(1, RoundTrip(new Labels { Counts = { ["a"] = 1 } }).Counts["A"]);
        Assert.Equal("b", RoundTrip(new Dictionary<string, string> { ["a"] = "b" })["a"]);
        Assert.Equivalent(new Cart().Add("cup"), RoundTrip(new Cart().Add("cup")), strict: true);
    }

    [Fact]
    public void Json_ValuesThatWouldChange_AreRefused()
    {
        Assert.Throws<NotSupportedException>(() => RoundTrip<Person[]>([new Employee("a", 1)]));
        Assert.Throws<NotSupportedException>(() => RoundTrip(new Stack<int>([1, 2])));
        Assert.Throws<NotSupportedException>(() => RoundTrip(BigInteger.One));
        Assert.Throws<NotSupportedException>(() => RoundTrip(new[] { System.Drawing.Color.Red }));
        Assert.Throws<NotSupportedException>(() => RoundTrip(new Page { Total = 5 }));
        Assert.Throws<NotSupportedException>(() => RoundTrip<Person>(new Guest("a")));
        Assert.Throws<NotSupportedException>(() => RoundTrip(new([(1, 2)]), Serializers.Json(Routes.Default.Route)));
        Assert.Throws<EncoderFallbackException>(() => RoundTrip("\ud83d"));
        Assert.Throws<EncoderFallbackException>(() => RoundTrip(new Person("\ud83d")));
    }

    [Fact]
    public void MessagePack_ValuesThatWouldChange_AreRefused()
    {
        Assert.Equal(new Money(5), RoundTrip(new Money(5), Serializers.MessagePack<Money>()));
        Assert.Throws<MessagePackSerializationException>(
            () => RoundTrip(new Employee("a", 1), Serializers.MessagePack<Person>()));
        Assert.Throws<MessagePackSerializationException>(
            () => RoundTrip(new Cart().Add("cup"), Serializers.MessagePack<Cart>()));
    }

    [Fact]
    public void Json_Letters_AreUnescapedInValuesOnly()
    {
        var record = Write(new Person("Müller"), Serializers.Default<Person>());

        Assert.Equal("""{"name":"M\u00FCller"}""", Encoding.UTF8.GetString(record.Key!.Value.Span));
        Assert.Equal("""{"name":"Müller"}""", Encoding.UTF8.GetString(record.Value!.Value.Span));
    }

    [Fact]
    public void Kafka_NumbersAndGuids_HaveKafkasBytes()
    {
        const string Id = "00112233-4455-6677-8899-aabbccddeeff";
        Assert.Equal([0, 0, 1, 2], Write(258, Serializers.Kafka<int>()).Key!.Value.ToArray());
        Assert.Equal([0x3f, 0xf0, 0, 0, 0, 0, 0, 0], Write(1.0, Serializers.Kafka<double>()).Key!.Value.ToArray());
        Assert.Equal(Id, Encoding.UTF8.GetString(Write(new Guid(Id), Serializers.Kafka<Guid>()).Key!.Value.Span));
        Assert.Equal(-5, RoundTrip(-5, Serializers.Kafka<long>()));
        Assert.Throws<FormatException>(() => Serializers.Kafka<long>().Deserialize(new byte[4]));
    }

    [Fact]
    public void Record_NullAndEmptyArrays_StayApart()
    {
        byte[]? none = null;
        Assert.Equal(new ProducerRecord("t"), new ProducerRecord("t", none) { Key = none });
        Assert.Null(new RecordHeader("h", none).Value);
        Assert.Null(Write(new Tombstone(), Serializers.Default<Tombstone>()).Value);

        var empty = new ProducerRecord("t", ReadOnlyMemory<byte>.Empty) { Key = Array.Empty<byte>() };
        Assert.Equal((0, 0), (empty.Key?.Length, empty.Value?.Length));
    }

    [Fact]
    public void Json_StoredWithAReadOnlyMemberThatCannotBeCreated_IsStillRead()
    {
        var stored = """{"id":7,"events":[{}]}"""u8.ToArray();

        Assert.Equal(7, Serializers.Default<Entity>().Deserialize(stored).Id);
    }

    private static ProducerRecord Write<T>(T value, ISerializer<T> serializer) =>
        RecordBuffer.Take().Write(new("t"), value, serializer, value, serializer);

    private static T RoundTrip<T>(T value, ISerializer<T>? serializer = null)
    {
        serializer ??= Serializers.Default<T>();
        return serializer.Deserialize(Write(value, serializer).Value!.Value);
    }

    public sealed record Entity(int Id)
    {
        public IReadOnlyList<IFormattable> Events { get; } = [];
    }

    public record Person(string Name);

    public sealed record Guest(string Name) : Person(Name);

    private sealed class Page : List<int>
    {
        public int Total { get; set; }
    }

    private sealed class Twin
    {
        public string? Stored;

        [JsonPropertyName("stored")]
        public string? Name { get => Stored; set => Stored = value; }
    }

    public sealed record Employee(string Name, int Level) : Person(Name);

    public sealed record Route(List<(int, int)> Points);

    public readonly record struct Money(int Cents)
    {
        public int Cents { get; } = Cents;
    }

    public sealed class Cart
    {
        private readonly HashSet<string> _items = [];
        private int _gross = 3;

        public IReadOnlyCollection<string> Items => _items;

        public List<string> History { get; } = [];

        public int Version { get; private set; }

        public int Net { get => _gross; set => _gross = value; }

        public int Gross => _gross * 2;

        public Cart Add(string item)
        {
            _items.Add(item);
            History.Add(item);
            Version++;
            return this;
        }
    }

    [JsonSerializable(typeof(Route))]
    private sealed partial class Routes : JsonSerializerContext;

    public sealed class Labels
    {
        public Dictionary<string, int> Counts { get; } = new(StringComparer.OrdinalIgnoreCase);
    }
}
