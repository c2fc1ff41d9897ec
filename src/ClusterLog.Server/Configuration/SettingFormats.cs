using System.Globalization;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Server.Configuration;

/// <summary>How the values of each type of setting are read and written.</summary>
internal static class SettingFormats
{
    private static readonly Dictionary<Type, ValueFormat> ByType = new()
    {
        [typeof(string)] = new("a string", static text => text, Plain),
        [typeof(bool)] = OneOf([false, true]),
        [typeof(int)] = new("a whole number", static text => WholeNumber.TryParse(text, out var n) ? n : null, Plain),
        [typeof(TimeSpan)] = new(
            "a duration, such as \"30 s\", \"500 ms\" or \"10 min\"",
            static text => DurationParser.TryParse(text, out var time) ? time : null,
            static time => OptionText.FormatTime((TimeSpan)time)),
        [typeof(ListenAddress)] = new(ListenAddress.Form, ParseAddress, Plain),
        [typeof(IReadOnlyList<ListenAddress>)] = ListOf("addresses as HOST:PORT", ParseAddress),
        [typeof(IReadOnlyList<PeerAddress>)] = ListOf(
            $"members as {PeerAddress.Form}", static text => PeerAddress.TryParse(text, out var peer) ? peer : null),
    };

    public static Setting Of(DeclaredSetting declared)
    {
        var declaration = declared.Declaration;
        var setting = FormatOf(declared).ToSetting(
            declared.Path,
            declaration.Flag,
            declaration.Description,
            options => declared.Get(options.Broker),
            (options, value) => declared.Set(options.Broker, value));
        return setting.Normalized(text => Rewrite(declaration.Text, text)) with
        {
            Form = declaration.Text == TextRewrite.File ? "a file" : declaration.Form ?? setting.Form,
            DefaultText = declaration.DefaultText,
            IsRequired = declaration.IsRequired,
            IsSecret = declaration.IsSecret,
            NoteFor = declared.Type == typeof(TimeSpan) ? DurationParser.NoteFor : null,
        };
    }

    public static ValueFormat OfEnum(Type type) => OneOf([.. Enum.GetValues(type).Cast<object>()]);

    private static ValueFormat FormatOf(DeclaredSetting declared)
    {
        if (declared.IsSize)
        {
            return new(
                "bytes, such as 8388608 or \"8 MiB\"",
                text => ParseSize(text, declared.Type),
                static bytes => OptionText.FormatBytes(Convert.ToInt64(bytes, CultureInfo.InvariantCulture)));
        }

        return declared.Type.IsEnum ? OfEnum(declared.Type) : ByType[declared.Type];
    }

    private static string Rewrite(TextRewrite how, string text) => how switch
    {
        TextRewrite.Trimmed => text.Trim(),
        TextRewrite.File or TextRewrite.Location => HomePath.Expand(text),
        TextRewrite.Paths => string.Join(',', text.Split(',', StringSplitOptions.TrimEntries).Select(HomePath.Expand)),
        TextRewrite.HttpAddress => AddressParser.WithoutScheme(text, "http://"),
        _ => text,
    };

    // Not Enum.TryParse, which also takes numbers.
    private static ValueFormat OneOf(object[] values)
    {
        var byName = values.ToDictionary(NameOf, StringComparer.OrdinalIgnoreCase);
        return new($"one of {string.Join(", ", byName.Keys)}", text => byName.GetValueOrDefault(text.Trim()), NameOf);

        static string NameOf(object value) => Plain(value).ToLowerInvariant();
    }

    private static ValueFormat ListOf<T>(string form, Func<string, T?> parse)
        where T : class
    {
        return new($"{form}, separated by commas", Parse, static list => string.Join(",", (IEnumerable<T>)list));

        List<T?>? Parse(string text)
        {
            var parts = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
            var items = parts.Select(parse).ToList();
            return items.Contains(null) ? null : items;
        }
    }

    private static object? ParseSize(string text, Type type)
    {
        var fits = SizeParser.TryParse(text, out var bytes) && (type == typeof(long) || bytes <= int.MaxValue);
        return fits ? Convert.ChangeType(bytes, type, CultureInfo.InvariantCulture) : null;
    }

    private static ListenAddress? ParseAddress(string text) => ListenAddress.TryParse(text, out var one) ? one : null;

    private static string Plain(object value) => Convert.ToString(value, CultureInfo.InvariantCulture)!;
}

/// <param name="Form">What a text must look like.</param>
/// <param name="Parse">Returns null for a text that does not.</param>
internal sealed record ValueFormat(string Form, Func<string, object?> Parse, Func<object, string> Format)
{
    public Setting ToSetting(
        string path, string? flag, string help, Func<ServerOptions, object?> get, Action<ServerOptions, object> set)
    {
        return new(path, flag, help, Form, options => get(options) is { } value ? Format(value) : "", TryWrite);

        bool TryWrite(ServerOptions options, string text)
        {
            if (Parse(text) is not { } value)
            {
                return false;
            }

            set(options, value);
            return true;
        }
    }
}
