using System.Buffers;
using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;

namespace ClusterLog.Testing;

/// <summary>Which optional members of a sample get a value.</summary>
public enum SampleFill
{
    /// <summary>Each with a probability of one half.</summary>
    Random,

    /// <summary>None: optional members keep their defaults, and nullable ones are null.</summary>
    Required,

    /// <summary>All, and no list is empty.</summary>
    All,
}

/// <summary>
/// Creates seeded values of wire records by reflection, through their longest constructor and settable properties.
/// Integers are not negative and cover every MessagePack width; enums have defined values.
/// </summary>
public sealed class WireSamples(int seed)
{
    private const int DepthMax = 8;

    private static readonly string[] Texts = ["a", "orders", "tenant.päyments-✓", new('x', 33)];

    private readonly Dictionary<(Type Type, string? Member), Func<WireSamples, object?>> _factories = [];
    private readonly NullabilityInfoContext _nullability = new();
    private int _depth;

    public Random Random { get; } = new(seed);

    public SampleFill Fill { get; set; }

    /// <summary>The concrete types of a base type's assembly that derive from it, ordered by name.</summary>
    public static IReadOnlyList<Type> Cases(Type root) =>
    [
        .. root.Assembly.GetTypes()
            .Where(type => !type.IsAbstract && !type.ContainsGenericParameters && root.IsAssignableFrom(type))
            .OrderBy(static type => type.FullName, StringComparer.Ordinal),
    ];

    /// <summary>Replaces the way in which values of a type are created.</summary>
    public WireSamples With<T>(Func<WireSamples, T> create)
    {
        _factories[(typeof(T), null)] = samples => create(samples);
        return this;
    }

    /// <summary>Replaces the way in which one member of a type is created.</summary>
    public WireSamples With<TOwner>(string member, Func<WireSamples, object?> create)
    {
        _factories[(typeof(TOwner), member)] = create;
        return this;
    }

    public T Next<T>() => (T)Next(typeof(T));

    public object Next(Type type) =>
        _factories.TryGetValue((type, null), out var create) ? create(this)! : Create(type);

    /// <summary>Ignores the factory of the type itself, so that a factory can adjust the default sample.</summary>
    public T Create<T>() => (T)Create(typeof(T));

    /// <summary>Variants of encoded bytes: truncated, extended, with other array lengths or changed bytes.</summary>
    public IEnumerable<byte[]> Mutations(byte[] bytes, int count = 8)
    {
        // Small integers, nil, the booleans, an empty string, array and map, and the widest headers.
        byte[] codes = [0x00, 0x01, 0x7F, 0xFF, 0xC0, 0xC2, 0xC3, 0xA0, 0x90, 0x80, 0xCF, 0xD3, 0xDD];
        for (var i = 0; i < count && bytes.Length > 0; i++)
        {
            var (at, code) = (Random.Next(bytes.Length), codes[Random.Next(codes.Length)]);
            var step = Random.Next(2) == 0 ? 1 : -1;
            yield return (i % 8) switch
            {
                0 => bytes[..at],
                1 => [(byte)(bytes[0] + 1), .. bytes[1..], code],
                2 => [(byte)(bytes[0] - 1), .. bytes[1..]],
                3 => [.. bytes[..at], code, .. bytes[at..]],
                4 => [.. bytes[..at], .. bytes[(at + 1)..]],
                5 => [.. bytes[..at], (byte)(bytes[at] + step), .. bytes[(at + 1)..], code],
                6 => [.. bytes[..at], code, .. bytes[(at + 1)..]],
                _ => [.. bytes[..at], (byte)Random.Next(256), .. bytes[(at + 1)..]],
            };
        }
    }

    private object Create(Type type)
    {
        type = Nullable.GetUnderlyingType(type) is { } inner ? inner : type;
        if (type.IsEnum)
        {
            var values = Enum.GetValues(type);
            return values.GetValue(Random.Next(values.Length))!;
        }

        if (Scalar(type) is { } scalar)
        {
            return scalar;
        }

        _depth++;
        var value = type.IsArray || (type.IsGenericType && typeof(IEnumerable).IsAssignableFrom(type))
            ? Collection(type)
            : type.IsAbstract ? Next(Pick(Cases(type))) : Record(type);
        _depth--;
        return value;
    }

    private object? Scalar(Type type) => Type.GetTypeCode(type) switch
    {
        TypeCode.Boolean => Fill == SampleFill.All || Random.Next(2) == 0,
        TypeCode.Byte or TypeCode.SByte => Integer(type, bits: 7),
        TypeCode.Int16 or TypeCode.UInt16 => Integer(type, bits: 15),
        TypeCode.Int32 or TypeCode.UInt32 => Integer(type, bits: 31),
        TypeCode.Int64 or TypeCode.UInt64 => Integer(type, bits: 48),
        TypeCode.Double => Random.Next(1000) / 8.0,
        TypeCode.Single => Random.Next(1000) / 8f,
        TypeCode.String => Fill == SampleFill.Random && Random.Next(5) == 0 ? "" : Pick(Texts) + Random.Next(100),
        _ when type == typeof(byte[]) => Bytes(Length()),
        _ when type == typeof(ReadOnlyMemory<byte>) => new ReadOnlyMemory<byte>(Bytes(Length())),
        _ when type == typeof(ReadOnlySequence<byte>) => new ReadOnlySequence<byte>(Bytes(Length())),
        _ when type == typeof(Guid) => new Guid(Bytes(16)),
        _ when type == typeof(TimeSpan) => TimeSpan.FromMilliseconds(Random.Next()),
        _ => null,
    };

    private object Integer(Type type, int bits)
    {
        var number = Random.NextInt64(Fill == SampleFill.Random ? 0 : 1, 1L << Random.Next(1, bits + 1));
        return Convert.ChangeType(number, type, CultureInfo.InvariantCulture);
    }

    private object Collection(Type type)
    {
        Type[] arguments = type.IsArray ? [type.GetElementType()!] : type.GetGenericArguments();
        var isMap = arguments.Length == 2;
        var length = Length();
        var mutable = Activator.CreateInstance(
            (isMap ? typeof(Dictionary<,>) : typeof(List<>)).MakeGenericType(arguments))!;
        for (var i = 0; i < length; i++)
        {
            if (mutable is IDictionary map)
            {
                map[Next(arguments[0])] = Next(arguments[1]);
            }
            else
            {
                ((IList)mutable).Add(Next(arguments[0]));
            }
        }

        return type.IsInstanceOfType(mutable) ? mutable
            : type.IsArray ? mutable.GetType().GetMethod("ToArray")!.Invoke(mutable, null)!
            : type.Namespace == typeof(ImmutableArray).Namespace ? Freeze(type, arguments, mutable)
            : Activator.CreateInstance(type, mutable)!;
    }

    // ImmutableArray<T> is created by ImmutableArray.CreateRange, and likewise the other immutable collections.
    private static object Freeze(Type type, Type[] arguments, object items) => type.Assembly
        .GetType($"{type.Namespace}.{type.Name.Split('`')[0]}", throwOnError: true)!
        .GetMethods()
        .First(static method => method.Name == "CreateRange" && method.GetParameters().Length == 1)
        .MakeGenericMethod(arguments)
        .Invoke(null, [items])!;

    private object Record(Type type)
    {
        var constructor = type.GetConstructors().MaxBy(static candidate => candidate.GetParameters().Length);
        if (constructor is null && !type.IsValueType)
        {
            throw new NotSupportedException($"{type.Name} has no public constructor. Register a factory with With.");
        }

        var parameters = constructor?.GetParameters() ?? [];
        var value = constructor?.Invoke([.. parameters.Select(parameter => Argument(type, parameter))])
            ?? Activator.CreateInstance(type)!;
        var properties = type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
            .Where(property => property.SetMethod is { IsPublic: true } && property.GetIndexParameters().Length == 0)
            .Where(property => parameters.All(parameter => parameter.Name != property.Name))
            .OrderBy(static property => property.MetadataToken);
        foreach (var property in properties)
        {
            if (IsFilled())
            {
                property.SetValue(value, Member(type, property.Name, property.PropertyType));
            }
        }

        return value;
    }

    private object? Argument(Type owner, ParameterInfo parameter)
    {
        var isOptional = parameter.HasDefaultValue
            || (!owner.IsGenericType && _nullability.Create(parameter).WriteState == NullabilityState.Nullable)
            || Nullable.GetUnderlyingType(parameter.ParameterType) is not null;
        return !isOptional || IsFilled() ? Member(owner, parameter.Name!, parameter.ParameterType)
            : parameter.HasDefaultValue ? Type.Missing
            : null;
    }

    private object? Member(Type owner, string name, Type type) => _factories.TryGetValue((owner, name), out var create)
        ? create(this)
        : Next(Nullable.GetUnderlyingType(type) ?? type);

    private bool IsFilled() =>
        _depth < DepthMax && (Fill == SampleFill.All || (Fill == SampleFill.Random && Random.Next(2) == 0));

    private int Length() => _depth >= DepthMax ? 0 : Fill == SampleFill.Random ? Random.Next(4) : 1;

    private T Pick<T>(IReadOnlyList<T> values) => values[Random.Next(values.Count)];

    private byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        Random.NextBytes(bytes);
        return bytes;
    }
}
