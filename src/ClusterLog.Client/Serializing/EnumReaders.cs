using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>
/// Reads an enum from its number, or from its name in any letter case. An enum with a converter of the application's
/// own is left to that. Not generic, so that it works with Native AOT.
/// </summary>
internal sealed class EnumReaders(JsonSerializerOptions given, bool refusesUndefined) : JsonConverterFactory
{
    // Nullable enums are included, because a generated contract can wrap only a converter of the exact type.
    public override bool CanConvert(Type typeToConvert) =>
        EnumOf(typeToConvert).IsEnum && HasOwnConverter(typeToConvert) is false
        && HasOwnConverter(EnumOf(typeToConvert)) is false;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        new Reader(given.GetTypeInfo(EnumOf(typeToConvert)), refusesUndefined);

    private static Type EnumOf(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    /// <summary>Null if the type has no contract.</summary>
    private bool? HasOwnConverter(Type type) => given.TryGetTypeInfo(type, out var contract)
        ? contract.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly
        : null;

    private sealed class Reader : JsonConverter<object>
    {
        private readonly Dictionary<string, object> _names = new(StringComparer.Ordinal);
        private readonly JsonTypeInfo _given;
        private readonly bool _refusesUndefined;
        private readonly bool _isFlags;

        [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The members of enums are kept.")]
        public Reader(JsonTypeInfo given, bool refusesUndefined)
        {
            _given = given;
            _refusesUndefined = refusesUndefined;
            _isFlags = given.Type.IsDefined(typeof(FlagsAttribute), inherit: false);
            foreach (var field in given.Type.GetFields(BindingFlags.Public | BindingFlags.Static))
            {
                if (field.GetCustomAttribute<JsonStringEnumMemberNameAttribute>() is { } renamed)
                {
                    _names[renamed.Name] = field.GetValue(null)!;
                }

                _names.TryAdd(field.Name, field.GetValue(null)!);
            }
        }

        public override bool CanConvert(Type typeToConvert) => EnumOf(typeToConvert) == _given.Type;

        public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var named = reader.TokenType == JsonTokenType.String ? FindNamed(reader.GetString()!) : null;
            return Check(named ?? JsonSerializer.Deserialize(ref reader, _given)!);
        }

        public override object ReadAsPropertyName(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var text = reader.GetString()!;
            if (FindNamed(text) is { } named)
            {
                return named;
            }

            // Keys may always be numbers. Any other text needs the naming policy of the given converter.
            var isNumber = Int128.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _);
            return Check(isNumber && Enum.TryParse(_given.Type, text, out var number)
                ? number
                : JsonSerializer.Deserialize($"\"{JsonEncodedText.Encode(text)}\"", _given)!);
        }

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, _given);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
            writer.WritePropertyName(value.ToString()!);

        private object? FindNamed(string text)
        {
            if (!_isFlags || !text.Contains(',', StringComparison.Ordinal))
            {
                return FindMember(text);
            }

            var members = Array.ConvertAll(text.Split(',', StringSplitOptions.TrimEntries), FindMember);
            return members.Contains(null) ? null : Enum.Parse(_given.Type, string.Join(',', members));
        }

        private object? FindMember(string name)
        {
            if (_names.TryGetValue(name, out var exact))
            {
                return exact;
            }

            var similar = _names.Where(known => known.Key.Equals(name, StringComparison.OrdinalIgnoreCase));
            return similar.Select(static known => known.Value).Distinct().ToList() is [var only] ? only : null;
        }

        private object Check(object value)
        {
            if (!_refusesUndefined || Enum.IsDefined(_given.Type, value))
            {
                return value;
            }

            // Flags are formatted as a number if they are not a combination of members.
            var text = value.ToString()!;
            var isCombination = _isFlags && (text == "0" || !(char.IsAsciiDigit(text[0]) || text[0] == '-'));
            return isCombination ? value : throw new JsonException($"{_given.Type.Name} has no member {text}.");
        }
    }
}
