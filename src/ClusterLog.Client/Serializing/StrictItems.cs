using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>Refuses null in a member such as <c>List&lt;string&gt;</c>, which System.Text.Json accepts.</summary>
internal static class StrictItems
{
    // Trimming can remove the annotations on .NET 8.
    private static readonly bool HasAnnotations =
        !AppContext.TryGetSwitch("System.Reflection.NullabilityInfoContext.IsSupported", out var isOn) || isOn;

    /// <summary>A modifier for contracts.</summary>
    public static void Require(JsonTypeInfo contract)
    {
        foreach (var member in contract.Properties.Where(StrictMembers.IsStored))
        {
            if (AnnotationsOf(member) is not { } annotations || !HasItemsToCheck(annotations))
            {
                continue;
            }

            // The application's own callback comes first, since it may remove the nulls.
            contract.OnDeserialized += owner =>
            {
                if (HasNullItem(member.Get!(owner), annotations))
                {
                    throw new JsonException($"'{member.Name}' has a null item, but its items are not nullable.");
                }
            };
        }
    }

    private static NullabilityInfo? AnnotationsOf(JsonPropertyInfo member) => member.AttributeProvider switch
    {
        PropertyInfo property when HasAnnotations => new NullabilityInfoContext().Create(property),
        FieldInfo field when HasAnnotations => new NullabilityInfoContext().Create(field),
        _ => null,
    };

    private static bool HasItemsToCheck(NullabilityInfo collection) =>
        ItemOf(collection) is { } item && (RefusesNull(item) || HasItemsToCheck(item));

    private static bool RefusesNull(NullabilityInfo item) =>
        !item.Type.IsValueType && item.ReadState == NullabilityState.NotNull;

    /// <summary>The items of one of .NET's collections, or the values of a dictionary.</summary>
    private static NullabilityInfo? ItemOf(NullabilityInfo collection)
    {
        var isOfSystem = collection.Type.Namespace?.StartsWith("System.Collections", StringComparison.Ordinal) is true;
        return collection.ElementType ?? (isOfSystem ? collection.GenericTypeArguments.LastOrDefault() : null);
    }

    private static bool HasNullItem(object? collection, NullabilityInfo annotations)
    {
        var items = collection is IDictionary dictionary ? dictionary.Values : collection as IEnumerable;
        if (items is null || ItemOf(annotations) is not { } declared)
        {
            return false;
        }

        return items.Cast<object?>().Any(item => item is null ? RefusesNull(declared) : HasNullItem(item, declared));
    }
}
