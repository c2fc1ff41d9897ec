using System.Globalization;
using System.Reflection;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>A property that has a <see cref="SettingAttribute"/>.</summary>
/// <param name="Section">Finds the object that has the property.</param>
internal sealed record DeclaredSetting(
    string Path, SettingAttribute Declaration, PropertyInfo Property, Func<BrokerOptions, object> Section)
{
    /// <summary>In the order of their declarations.</summary>
    public static IReadOnlyList<DeclaredSetting> All { get; } = [.. Find(typeof(BrokerOptions), "", static all => all)];

    public Type Type => Nullable.GetUnderlyingType(Property.PropertyType) ?? Property.PropertyType;

    public bool IsSize => Property.Name.Contains("Bytes", StringComparison.Ordinal);

    public object? Get(BrokerOptions options) => Property.GetValue(Section(options));

    public void Set(BrokerOptions options, object value) => Property.SetValue(Section(options), value);

    /// <summary>The rule for its bounds; null if it has none.</summary>
    public OptionRule? ToRule()
    {
        if (Declaration is not { Min: { } min, Max: { } max })
        {
            return Declaration is { Min: null, Max: null }
                ? null
                : throw new FormatException($"{Path} must have both bounds or none.");
        }

        if (Type == typeof(TimeSpan))
        {
            return OptionRule.Time(Path, options => (TimeSpan)Get(options)!, ParseTime(min), ParseTime(max));
        }

        var lowest = ParseNumber(min);
        var highest = ParseNumber(max);
        return IsSize ? OptionRule.Bytes(Path, Read, lowest, highest) : OptionRule.Number(Path, Read, lowest, highest);

        // An optional setting that is not set is within its bounds.
        long Read(BrokerOptions options) => Convert.ToInt64(Get(options) ?? lowest, CultureInfo.InvariantCulture);
    }

    private static List<DeclaredSetting> Find(Type type, string prefix, Func<BrokerOptions, object> section)
    {
        List<DeclaredSetting> found = [];
        var properties = type.GetProperties(BindingFlags.Instance | BindingFlags.Public);
        foreach (var property in properties.OrderBy(one => one.DeclaringType == type))
        {
            var path = prefix + property.Name;
            var inner = (BrokerOptions options) => property.GetValue(section(options))!;
            foreach (var declaration in property.GetCustomAttributes<SettingAttribute>())
            {
                found.Add(declaration.Of is { } name
                    ? new($"{path}.{name}", declaration, property.PropertyType.GetProperty(name)!, inner)
                    : new(path, declaration, property, section));
            }

            if (!property.CanWrite && property.PropertyType.Namespace!.EndsWith(".Options", StringComparison.Ordinal))
            {
                found.AddRange(Find(property.PropertyType, path + ".", inner));
            }
        }

        return found;
    }

    private TimeSpan ParseTime(string text) => DurationParser.TryParse(text, out var time) ? time : throw Invalid(text);

    private long ParseNumber(string text)
    {
        if (!IsSize)
        {
            return long.Parse(text, NumberStyles.Number, CultureInfo.InvariantCulture);
        }

        return SizeParser.TryParse(text, out var bytes) ? bytes : throw Invalid(text);
    }

    private FormatException Invalid(string text) => new($"The bound '{text}' of {Path} is malformed.");
}
