using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Text.Json.Serialization;

namespace ClusterLog.Client.Testing.Tests.Messages;

/// <summary>Generates a type by nesting generic shapes at random, together with a value of it.</summary>
[SuppressMessage("Design", "CA1051", Justification = "Public fields are among the shapes.")]
[SuppressMessage("Naming", "CA1710", Justification = "The names say what is unusual.")]
public sealed class Shapes(Random random)
{
    private static readonly MethodInfo Wrapping =
        typeof(Shapes).GetMethod(nameof(Wrap), BindingFlags.NonPublic | BindingFlags.Instance)!;

    /// <summary>Everything that an application can see of a value.</summary>
    public static string Describe(object? value) => value switch
    {
        null => "null",
        string text => string.Join(' ', text.Select(letter => (int)letter)),
        char letter => $"{(int)letter}",
        DateTimeOffset time => time.ToString("O"),
        IFormattable simple => $"{value.GetType().Name} {simple.ToString(null, CultureInfo.InvariantCulture)}",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object>().Select(Describe))}]{DescribeOwn(value)}",
        _ => $"{value.GetType().Name}{DescribeOwn(value)}",
    };

    public (Type Type, object? Value) Next(int depth)
    {
        if (depth == 0)
        {
            return NextLeaf();
        }

        var (type, value) = Next(random.Next(depth));
        return ((Type, object?))Wrapping.MakeGenericMethod(type).Invoke(this, [value])!;
    }

    private static string DescribeOwn(object value)
    {
        var type = value.GetType();
        var fields = type.GetFields().Where(field => !field.IsStatic).Select(field => field.GetValue(value));
        var properties = type.GetProperties()
            .Where(one => value is not IEnumerable || one.DeclaringType!.Assembly == typeof(Shapes).Assembly)
            .Where(one => one.Name is not ("Now" or "IsValueCreated"))
            .Select(property => property.GetValue(value));
        return $"{{{string.Join(", ", fields.Concat(properties).Select(Describe))}}}";
    }

    private static (Type, object?) Of<T>(T value) => (typeof(T), value);

    private (Type, object?) NextLeaf() => random.Next(14) switch
    {
        0 => Of(random.Next(-1, 2)),
        1 => Of(random.NextInt64(long.MinValue, long.MaxValue)),
        2 => Of(Pick(0.1, -0.0, double.MaxValue, double.Epsilon, double.NaN)),
        3 => Of(Pick(0m, 1.10m, decimal.MinValue)),
        4 or 5 => Of(NextText()),
        6 => Of(Pick('a', '\0', '\ud83d')),
        7 => Of(Pick(DayOfWeek.Sunday, DayOfWeek.Friday, (DayOfWeek)99)),
        8 => Of(Pick<DayOfWeek?>(null, DayOfWeek.Monday)),
        9 => Of(new DateTimeOffset(random.NextInt64(1L << 58, 1L << 59), TimeSpan.FromHours(random.Next(-9, 9)))),
        10 => Of(TimeSpan.FromTicks(random.NextInt64())),
        11 => Of(new BigInteger(random.NextInt64())),
        12 => Of<OrderEvent>(Pick(new OrderEvent("a"), new Refund("b", 1))),
        _ => Of(new Delay("c", random.Next())),
    };

    private (Type, object?) Wrap<T>(T item) => random.Next(24) switch
    {
        0 => Of(new Positional<T>(item)),
        1 => Of(new Settable<T> { Item = item }),
        2 => Of(new Fields<T> { Item = item }),
        3 => Of(new Guarded<T>().With(item)),
        4 => Of(new Omitted<T> { Item = item, Limit = random.Next(2) }),
        5 => Of(new Doubling<T> { Item = item, Size = random.Next(2) }),
        6 => Of(new Timed<T> { Item = item, Limit = random.Next(2) }),
        7 => Of(Pick(new Positional<T>(item), new Extended<T>(item, 1))),
        8 => Of<List<T>>([item, item]),
        9 => Of<T[]>([item]),
        10 => Of(ImmutableList.Create(item)),
        11 => Of(new Queue<T>([item, default!])),
        12 => Of(new Stack<T>([item, default!])),
        13 => Of(new Pile<T>(item)),
        14 => Of(new Page<T>(item) { Total = 5 }),
        15 => Of<List<T>>(new Page<T>(item) { Total = 5 }),
        16 => Of<IReadOnlyList<T>>(new Tagged<T>(item)),
        17 => Of(new Tagged<T>(item)),
        18 => Of(new Dictionary<string, T> { [NextText()] = item }),
        19 => Of(new Dictionary<DayOfWeek, T> { [DayOfWeek.Friday] = item }),
        20 => Of((item, 1)),
        21 => Of(KeyValuePair.Create(1, item)),
        22 => Of(new Lazy<T>(() => item)),
        _ => Of(new Plain<T> { item }),
    };

    private string NextText() =>
        Pick("", "a", "Müller <&>", "\"\\\n\0", "😀", "\ud83d", "a\ude00", "\ufffd", "$type");

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    public record Positional<T>(T? Item);

    public sealed record Extended<T>(T? Item, int More) : Positional<T>(Item);

    public sealed class Settable<T>
    {
        public T? Item { get; set; }
    }

    public sealed class Fields<T>
    {
        public T? Item;
    }

    public sealed class Guarded<T>
    {
        public T? Item { get; private set; }

        public Guarded<T> With(T item)
        {
            Item = item;
            return this;
        }
    }

    public class Omitted<T>
    {
        public T? Item { get; set; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Limit { get; set; } = 5;
    }

    public sealed class Timed<T> : Omitted<T>
    {
        private static int _clock;

        [SuppressMessage("Performance", "CA1822", Justification = "It must be serialized.")]
        public int Now => Interlocked.Increment(ref _clock);
    }

    public sealed class Doubling<T>
    {
        public T? Item { get; set; }

        public int Size { get; set => field = 2 * value; }
    }

    public sealed class Plain<T> : List<T>;

    public sealed class Pile<T> : Stack<T>
    {
        public Pile()
        {
        }

        public Pile(T item)
            : base([item, default!])
        {
        }
    }

    public class Counted<T> : List<T>
    {
        public int Total { get; init; }
    }

    public sealed class Page<T> : Counted<T>
    {
        public Page()
        {
        }

        public Page(T item) => Add(item);
    }

    public sealed class Tagged<T> : List<T>
    {
        public readonly string? Tag;

        public Tagged()
        {
        }

        public Tagged(T item)
        {
            Add(item);
            Tag = "tag";
        }
    }
}
