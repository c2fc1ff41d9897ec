using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>Adjusts JSON options so that a value comes back equal or is refused. Thread safe.</summary>
[RequiresUnreferencedCode(Serializers.NeedsReflection)]
[RequiresDynamicCode(Serializers.NeedsReflection)]
internal sealed class LosslessJson(JsonSerializerOptions given)
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, LosslessJson> Known = [];
    private static readonly Type[] Stacks =
        [typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    private static readonly Type[] Compared =
        [typeof(Dictionary<,>), typeof(SortedDictionary<,>), typeof(HashSet<>), typeof(SortedSet<>)];

    private readonly JsonSerializerOptions _keys = Derive(given, type => KeepKeyMembers(type, given));
    private readonly JsonSerializerOptions _reading = Derive(given, AddSetters);
    private readonly JsonSerializerOptions _values = new(Derive(given, RefuseLosses))
    {
        Encoder = given.Encoder ?? JsonContracts.Letters,
        Converters = { new WholeStrings() },
    };

    public static ISerializer<T> Create<T>(JsonSerializerOptions options)
    {
        options.MakeReadOnly(populateMissingResolver: true);
        var json = Known.GetValue(options, static one => new(one));
        try
        {
            return new KeyStableSerializer<T>(With<T>(json._keys), () => json.CreateValues(Create<T>(options)))
            {
                Reader = With<T>(json._reading),
            };
        }
        catch (InvalidOperationException)
        {
            // A field cannot be included, as when it has the name of its property.
            return JsonContracts.Create((JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)));
        }
    }

    private ISerializer<T> CreateValues<T>(ISerializer<T> reader)
    {
        var writer = With<T>(_values);
        return VerifiedJson<T>.IfNeeded(_values.GetTypeInfo(typeof(T)), writer, reader);
    }

    private static JsonSerializer<T> With<T>(JsonSerializerOptions options)
    {
        options.MakeReadOnly();
        return new((JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)));
    }

    private static JsonSerializerOptions Derive(JsonSerializerOptions options, Action<JsonTypeInfo> modify) =>
        new(options) { IncludeFields = true, TypeInfoResolver = options.TypeInfoResolver!.WithAddedModifier(modify) };

    /// <summary>Keys get fields only where they would be <c>{}</c> without them, and so all be the same key.</summary>
    private static void KeepKeyMembers(JsonTypeInfo type, JsonSerializerOptions given)
    {
        var added = type.Properties
            .Where(one => one.AttributeProvider is FieldInfo field && !field.IsDefined(typeof(JsonIncludeAttribute)))
            .ToList();
        if (!given.IncludeFields && added.Count < type.Properties.Count)
        {
            added.ForEach(one => type.Properties.Remove(one));
        }
    }

    private static void AddSetters(JsonTypeInfo type)
    {
        foreach (var member in type.Properties.Where(static one => one.Get is not null && one.Set is null))
        {
            member.Set = member.AttributeProvider switch
            {
                PropertyInfo property when property.CanWrite => property.SetValue,
                PropertyInfo property => SetterOf(TypeMembers.FindBackingField(property), type.Options),
                var other => SetterOf(other as FieldInfo, type.Options),
            };
        }
    }

    private static Action<object, object?>? SetterOf(FieldInfo? field, JsonSerializerOptions options)
    {
        if (field is null)
        {
            return null;
        }

        return (owner, value) =>
        {
            if (value is null || field.FieldType.IsInstanceOfType(value))
            {
                field.SetValue(owner, WithComparerOf(field.GetValue(owner), value));
            }
            else if (value is not string && field.FieldType.IsAssignableTo(typeof(IEnumerable)))
            {
                // Such as a HashSet behind an IReadOnlyCollection.
                var items = JsonSerializer.SerializeToElement(value, options);
                field.SetValue(owner, items.Deserialize(field.FieldType, options));
            }
        };
    }

    /// <summary>A dictionary or set that its owner made case-insensitive stays so.</summary>
    private static object? WithComparerOf(object? initial, object? value)
    {
        var type = initial?.GetType();
        if (type is not { IsGenericType: true } || type != value?.GetType()
            || !Compared.Contains(type.GetGenericTypeDefinition()))
        {
            return value;
        }

        return Activator.CreateInstance(type, value, type.GetProperty("Comparer")!.GetValue(initial));
    }

    private static void RefuseLosses(JsonTypeInfo contract)
    {
        var type = contract.Type;
        if (contract.Kind == JsonTypeInfoKind.Enumerable && type.IsGenericType
            && Stacks.Contains(type.GetGenericTypeDefinition()))
        {
            throw new NotSupportedException("A stack comes back from JSON in reverse order. Use a list.");
        }

        if (contract.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary
            && TypeMembers.FindOwnProperty(type) is { } lost)
        {
            throw new NotSupportedException($"JSON stores only the items of {type.Name}, and would lose {lost}.");
        }

        if (contract.Kind != JsonTypeInfoKind.Object || type.IsInterface || Nullable.GetUnderlyingType(type) != null)
        {
            return;
        }

        var hasOnlyPrivateData = contract.Properties.Count == 0 && type.GetFields(TypeMembers.All).Length > 0;
        if (hasOnlyPrivateData || type == typeof(BigInteger) || type == typeof(StringBuilder))
        {
            contract.OnSerializing += _ => throw new NotSupportedException(
                $"JSON would lose the content of {type.Name}, which is not in public members. Add a JsonConverter.");
        }
        else if (!type.IsSealed && contract.PolymorphismOptions is null)
        {
            contract.OnSerializing += value => TypeMembers.RequireNoAddedMembers(type, value);
        }
    }

    /// <summary>Refuses half of a surrogate pair, which the writer would replace.</summary>
    private sealed class WholeStrings : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
        {
            _ = TextSerializer.Strict.GetByteCount(value);
            writer.WriteStringValue(value);
        }
    }
}
