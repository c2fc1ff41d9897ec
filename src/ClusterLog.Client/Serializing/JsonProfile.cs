using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>The application's JSON options, adjusted for each of their three uses. Immutable.</summary>
internal sealed class JsonProfile
{
    public JsonProfile(JsonSerializerOptions given, bool isStrict, bool addsFields, bool ignoresCase)
    {
        Keys = Derive(contract => KeepKeyMembers(contract, given));

        Values = Derive(contract =>
        {
            JsonLosses.Refuse(contract);
            if (isStrict)
            {
                HiddenMembers.Refuse(contract);
            }
        });
        Values.Encoder ??= JsonContracts.Letters;
        JsonLosses.AddConverters(Values.Converters, isStrict);

        Reading = Derive(contract =>
        {
            ReadOnlyMembers.AddSetters(contract);
            if (isStrict)
            {
                StrictMembers.Require(contract);
                StrictItems.Require(contract);
            }
        });
        Reading.AllowOutOfOrderMetadataProperties = true;
        Reading.PropertyNameCaseInsensitive |= ignoresCase;
        Reading.RespectNullableAnnotations |= isStrict;
        Reading.Converters.Insert(0, new EnumReaders(given, refusesUndefined: isStrict));

        Keys.MakeReadOnly();
        Values.MakeReadOnly();
        Reading.MakeReadOnly();

        JsonSerializerOptions Derive(Action<JsonTypeInfo> modify) => new(given)
        {
            IncludeFields = given.IncludeFields || addsFields,
            TypeInfoResolver = given.TypeInfoResolver!.WithAddedModifier(modify),
        };
    }

    public JsonSerializerOptions Keys { get; }

    public JsonSerializerOptions Values { get; }

    public JsonSerializerOptions Reading { get; }

    /// <summary>Whether the members of the type and its parts have distinct names here.</summary>
    public bool Suits(Type type)
    {
        try
        {
            Keys.GetTypeInfo(type);
            Reading.GetTypeInfo(type);
            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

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
}
