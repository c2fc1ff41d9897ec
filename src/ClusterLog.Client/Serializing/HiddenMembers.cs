using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Client.Messages;

namespace ClusterLog.Client.Serializing;

/// <summary>Refuses to write an object with data in a property that is not public, which JSON leaves out.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "A trimmed property holds no data.")]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "A trimmed property holds no data.")]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A trimmed property holds no data.")]
internal static class HiddenMembers
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>A modifier for contracts.</summary>
    public static void Refuse(JsonTypeInfo contract)
    {
        if (contract.Kind != JsonTypeInfoKind.Object || Nullable.GetUnderlyingType(contract.Type) is not null)
        {
            return;
        }

        var stored = contract.Properties.Select(static member => (member.AttributeProvider as MemberInfo)?.Name);
        for (var type = contract.Type; type is not null && TypeName.IsOfApplication(type); type = type.BaseType)
        {
            foreach (var property in type.GetProperties(Hidden).Where(HoldsData))
            {
                if (!stored.Contains(property.Name))
                {
                    contract.OnSerializing += owner => RequireUnset(property, owner);
                }
            }
        }
    }

    // A property without a setter gets its value from the constructor again.
    private static bool HoldsData(PropertyInfo property) => !TypeMembers.IsIgnored(property)
        && property.SetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) is true;

    private static void RequireUnset(PropertyInfo property, object owner)
    {
        var value = property.GetValue(owner);
        var isZero = property.PropertyType.IsValueType && Nullable.GetUnderlyingType(property.PropertyType) is null
            && RuntimeHelpers.GetUninitializedObject(property.PropertyType).Equals(value);
        if (value is not null && !isZero)
        {
            throw new NotSupportedException(
                $"JSON would lose {owner.GetType().Name}.{property.Name}, which is not public. "
                + "Give it [JsonInclude] or [JsonIgnore].");
        }
    }
}
