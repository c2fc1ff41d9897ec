using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>Lets JSON set the members that have no public setter.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "What is not found fails the read-back check.")]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "Needs dynamic code, so nothing is trimmed.")]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Needs dynamic code, so nothing is trimmed.")]
internal static class ReadOnlyMembers
{
    private static readonly Type[] Compared =
        [typeof(Dictionary<,>), typeof(SortedDictionary<,>), typeof(HashSet<>), typeof(SortedSet<>)];

    public static void AddSetters(JsonTypeInfo type)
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
                var items = JsonSerializer.SerializeToElement(value, options.GetTypeInfo(value.GetType()));
                field.SetValue(owner, items.Deserialize(options.GetTypeInfo(field.FieldType)));
            }
        };
    }

    /// <summary>A dictionary or set that its owner made case-insensitive stays so.</summary>
    private static object? WithComparerOf(object? initial, object? value)
    {
        var type = initial?.GetType();
        if (!RuntimeFeature.IsDynamicCodeSupported || type is not { IsGenericType: true } || type != value?.GetType()
            || !Compared.Contains(type.GetGenericTypeDefinition()))
        {
            return value;
        }

        return Activator.CreateInstance(type, value, type.GetProperty("Comparer")!.GetValue(initial));
    }
}
