using System.ComponentModel;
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
        foreach (var member in contract.Properties)
        {
            var isStored = member is { Get: not null, IsExtensionData: false }
                && (member.Set is not null || member.AssociatedParameter is not null);
            if (!isStored)
            {
                continue;
            }

            // A member without a public setter has no annotation for writing.
            if (!member.IsGetNullable && member.AttributeProvider is PropertyInfo { CanWrite: false })
            {
                member.IsSetNullable = false;
            }

            member.IsRequired |= !HasDefault(member) && !MayBeOmitted(member);
        }
    }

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
