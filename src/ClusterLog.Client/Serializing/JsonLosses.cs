using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Client.Messages;

namespace ClusterLog.Client.Serializing;

/// <summary>Refuses to write what JSON would change without a trace in the JSON itself.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Native AOT refuses doubtful types.")]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Native AOT refuses doubtful types.")]
internal static class JsonLosses
{
    private static readonly Type[] Stacks =
    [
        typeof(Stack), typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>),
    ];

    public static void AddConverters(IList<JsonConverter> converters, bool isStrict)
    {
        converters.Add(new WholeStrings());
        converters.Add(new WholeCharacters());
        if (isStrict)
        {
            converters.Add(new OnlyElements());
        }
    }

    /// <summary>A modifier for contracts.</summary>
    public static void Refuse(JsonTypeInfo contract)
    {
        var type = contract.Type;
        if (Nullable.GetUnderlyingType(type) is not null)
        {
            return;
        }

        if (contract.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary)
        {
            RefuseInCollection(contract);
        }
        else if (contract.Kind == JsonTypeInfoKind.Object && !type.IsInterface)
        {
            RefuseInObject(contract);
        }
    }

    private static void RefuseInCollection(JsonTypeInfo contract)
    {
        for (var type = contract.Type; type is not null; type = type.BaseType)
        {
            if (Stacks.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type))
            {
                throw new NotSupportedException("A stack comes back from JSON in reverse order. Use a list.");
            }
        }

        if (contract.Type.IsAssignableTo(typeof(IEnumerable)) && !contract.Type.IsArray)
        {
            contract.OnSerializing += RequireOnlyItems;
        }
    }

    private static void RequireOnlyItems(object collection)
    {
        var type = collection.GetType();
        var lost = RuntimeFeature.IsDynamicCodeSupported ? TypeMembers.FindOwnMember(collection) : null;
        if (lost is not null || (!RuntimeFeature.IsDynamicCodeSupported && TypeName.IsOfApplication(type)))
        {
            throw new NotSupportedException(
                $"JSON stores only the items of {type.Name}, and would lose {lost ?? "any other member"}.");
        }
    }

    private static void RefuseInObject(JsonTypeInfo contract)
    {
        var type = contract.Type;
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

        public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
        {
            _ = TextSerializer.Strict.GetByteCount(value);
            JsonMetadataServices.StringConverter.WriteAsPropertyName(writer, value, options);
        }
    }

    private sealed class WholeCharacters : JsonConverter<char>
    {
        public override char Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonMetadataServices.CharConverter.Read(ref reader, typeToConvert, options);

        public override void Write(Utf8JsonWriter writer, char value, JsonSerializerOptions options)
        {
            _ = TextSerializer.Strict.GetByteCount([value]);
            writer.WriteStringValue([value]);
        }

        public override void WriteAsPropertyName(Utf8JsonWriter writer, char value, JsonSerializerOptions options)
        {
            _ = TextSerializer.Strict.GetByteCount([value]);
            writer.WritePropertyName([value]);
        }
    }

    /// <summary>Whatever is declared as <c>object</c> comes back as a <see cref="JsonElement"/>.</summary>
    private sealed class OnlyElements : JsonConverter<object>
    {
        public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonElement.ParseValue(ref reader);

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
        {
            if (value is not JsonElement element)
            {
                throw new NotSupportedException(
                    $"A {value.GetType().Name} in a member of type object would come back as a JsonElement. "
                    + "Declare the member's type.");
            }

            element.WriteTo(writer);
        }
    }
}
