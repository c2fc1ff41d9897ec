using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using ClusterLog.Client.Messages;
using MessagePack;

namespace ClusterLog.Client.Serializing;

/// <summary>Finds the parts of an object that serializers leave out by default. Thread safe.</summary>
[RequiresUnreferencedCode(Serializers.NeedsReflection)]
internal static class TypeMembers
{
    public const BindingFlags Public = BindingFlags.Instance | BindingFlags.Public;
    public const BindingFlags All = Public | BindingFlags.NonPublic;

    private static readonly ConcurrentDictionary<(Type Declared, Type Actual), string?> Added = new();
    private static readonly ConcurrentDictionary<Type, MemberInfo[]> OwnMembers = new();

    // These describe the items, or tune their storage.
    private static readonly string[] CollectionMembers =
    [
        "Capacity", "Comparer", "Count", "IsFixedSize", "IsReadOnly", "IsSynchronized", "Keys", "Length", "SyncRoot",
        "Values",
    ];

    /// <summary>The field that holds a property's value; null for a computed property.</summary>
    public static FieldInfo? FindBackingField(PropertyInfo property)
    {
        var type = property.DeclaringType!;
        if (type.GetField($"<{property.Name}>k__BackingField", All) is { } generated)
        {
            return generated;
        }

        // A getter that does more than "ldarg.0, ldfld, ret" may return something other than the field.
        if (RuntimeFeature.IsDynamicCodeSupported
            && property.GetMethod?.GetMethodBody()?.GetILAsByteArray() is [0x02, 0x7B, _, _, _, _, 0x2A] code)
        {
            return type.Module.ResolveField(BitConverter.ToInt32(code, 2), type.GenericTypeArguments, null);
        }

        // Collections are often wrapped, as in "Items => _items.AsReadOnly()".
        var named = type.GetField($"_{property.Name}", All | BindingFlags.IgnoreCase);
        return named is not null && IsCollection(named.FieldType) && IsCollection(property.PropertyType) ? named : null;
    }

    /// <summary>A member that a collection has besides its items; null if there is none.</summary>
    public static string? FindOwnMember(object collection)
    {
        foreach (var member in OwnMembers.GetOrAdd(collection.GetType(), ListOwnMembers))
        {
            var value = member is FieldInfo field
                ? field.GetValue(collection)
                : ((PropertyInfo)member).GetValue(collection);
            var holdsTheItems = value is IEnumerable items and not string
                && items.Cast<object>().SequenceEqual(((IEnumerable)collection).Cast<object>());
            if (!holdsTheItems)
            {
                return member.Name;
            }
        }

        return null;
    }

    public static bool HasSetterWithLogic(PropertyInfo property) => property.GetIndexParameters() is []
        && property.SetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) is false;

    public static bool IsIgnored(MemberInfo member) => member.GetCustomAttributes().Any(static one =>
        one is JsonIgnoreAttribute { Condition: JsonIgnoreCondition.Always } or IgnoreDataMemberAttribute
            or IgnoreMemberAttribute);

    private static bool IsCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));

    /// <exception cref="NotSupportedException">The value has data that the declared type lacks.</exception>
    public static void RequireNoAddedMembers(Type declared, object value)
    {
        var actual = value.GetType();
        if (actual != declared && Added.GetOrAdd((declared, actual), FindAdded) is { } member)
        {
            throw new NotSupportedException(
                $"Serializing {actual.Name} as {declared.Name} would lose {member}. Use its own type, or declare "
                + "the subtypes with [JsonDerivedType] or MessagePack's [Union].");
        }
    }

    private static MemberInfo[] ListOwnMembers(Type collection) => Array.FindAll(
        collection.GetMembers(Public),
        static member => TypeName.IsOfApplication(member.DeclaringType!)
            && !CollectionMembers.Contains(member.Name)
            && (member as PropertyInfo)?.GetIndexParameters() is null or []
            && HoldsData(member));

    private static string? FindAdded((Type Declared, Type Actual) types)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            // Native AOT keeps no metadata of the members that nothing names.
            return "its type";
        }

        // Proxies, such as those of EF Core, add only their own machinery.
        var added = types.Actual.GetMembers(Public)
            .Where(static member => !member.Module.Assembly.IsDynamic && HoldsData(member))
            .FirstOrDefault(member => types.Declared.GetMember(member.Name, Public).Length == 0)?.Name;

        // A record's type is part of its value.
        var isRecord = types.Actual.GetMethods().Any(static method => method.Name == "<Clone>$");
        return added ?? (isRecord && !types.Actual.Assembly.IsDynamic ? "its type" : null);
    }

    private static bool HoldsData(MemberInfo member) => member switch
    {
        _ when IsIgnored(member) => false,
        PropertyInfo property => property.CanWrite || FindBackingField(property) is not null,
        _ => member is FieldInfo,
    };
}
