using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>The rule of strict JSON: a member must be present, unless its declaration gives a default.</summary>
internal static class StrictMembers
{
    /// <summary>A modifier for contracts.</summary>
    public static void Require(JsonTypeInfo contract)
    {
        foreach (var member in contract.Properties.Where(IsStored))
        {
            // A member without a public setter has no annotation for writing.
            if (!member.IsGetNullable && member.AttributeProvider is PropertyInfo { CanWrite: false })
            {
                member.IsSetNullable = false;
            }

            member.IsRequired |= !HasDefault(member) && !MayBeOmitted(member);

            // The attribute alone sets nothing, so a member without an initializer would be zero.
            if (member.AssociatedParameter is null && DeclaredDefaultOf(member) is { } initial)
            {
                contract.OnDeserializing += owner => member.Set!(owner, initial);
            }
        }
    }

    public static bool IsStored(JsonPropertyInfo member) => member is { Get: not null, IsExtensionData: false }
        && (member.Set is not null || member.AssociatedParameter is not null);

    /// <summary>Whether a writer with the same options can leave the member out.</summary>
    public static bool MayBeOmitted(JsonPropertyInfo member)
    {
        var attribute = member.AttributeProvider?.GetCustomAttributes(typeof(JsonIgnoreAttribute), inherit: false);
        if (attribute is not [JsonIgnoreAttribute own])
        {
            var isReadOnly = member.AttributeProvider is PropertyInfo { SetMethod: null or { IsPublic: false } };
            return member.ShouldSerialize is not null
                || (isReadOnly && member.Options.IgnoreReadOnlyProperties)
                || Omits(member.Options.DefaultIgnoreCondition, member);
        }

        return Omits(own.Condition, member);
    }

    private static bool Omits(JsonIgnoreCondition condition, JsonPropertyInfo member) => condition switch
    {
        JsonIgnoreCondition.Never => false,
        JsonIgnoreCondition.WhenWritingNull => member.IsGetNullable,
        JsonIgnoreCondition.WhenWritingDefault => member.IsGetNullable || member.PropertyType.IsValueType,
        _ => true,
    };

    /// <summary>The value of the member's <c>[DefaultValue]</c>; null if it gives none of the member's type.</summary>
    private static object? DeclaredDefaultOf(JsonPropertyInfo member)
    {
        var attributes = member.AttributeProvider?.GetCustomAttributes(typeof(DefaultValueAttribute), inherit: false);
        if (attributes is not [DefaultValueAttribute { Value: { } value }])
        {
            return null;
        }

        var type = Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType;
        if (type.IsInstanceOfType(value))
        {
            return value;
        }

        if (!value.GetType().IsPrimitive)
        {
            return null;
        }

        // Such as 3 for a decimal, which an attribute cannot hold.
        if (type.IsPrimitive || type == typeof(decimal))
        {
            return Convert.ChangeType(value, type, CultureInfo.InvariantCulture);
        }

        return type.IsEnum ? Enum.ToObject(type, value) : null;
    }

    private static bool HasDefault(JsonPropertyInfo member)
    {
        if (member.AssociatedParameter is { IsMemberInitializer: false } parameter)
        {
            return parameter.HasDefaultValue;
        }

        // Generated code sets a missing init-only property to zero, instead of leaving its initial value.
        var keepsInitialValue = member.AssociatedParameter is null;
        var isMarked = member.AttributeProvider?.IsDefined(typeof(DefaultValueAttribute), inherit: false) is true;
        return member.IsGetNullable || (isMarked && keepsInitialValue);
    }
}
