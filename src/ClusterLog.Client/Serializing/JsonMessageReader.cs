using System.Text;
using System.Text.Json;

namespace ClusterLog.Client.Serializing;

/// <summary>Reads the messages of a handler, and refuses those that it would have to invent. Thread safe.</summary>
internal sealed class JsonMessageReader<T>
{
    private readonly Type _type;
    private readonly Func<ReadOnlyMemory<byte>, T> _read;
    private readonly Func<ReadOnlyMemory<byte>, object?>? _readRoot;
    private readonly byte[] _discriminator = [];
    private readonly Dictionary<Type, MemberNames> _members;
    private readonly MemberNames _own;
    private readonly JsonReaderOptions _options;

    /// <param name="type">T, or the derived type that the messages say they have.</param>
    public JsonMessageReader(LosslessJson json, Type type)
    {
        _type = type;
        _read = json.CreateReader<T>(type);
        var contract = json.ReadingContractOf(type);
        _own = new MemberNames(contract);
        _members = json.DerivedTypesOf(type)
            .ToDictionary(static derived => derived, derived => new MemberNames(json.ReadingContractOf(derived)));
        _options = new JsonReaderOptions
        {
            AllowTrailingCommas = contract.Options.AllowTrailingCommas,
            CommentHandling = contract.Options.ReadCommentHandling,
            MaxDepth = contract.Options.MaxDepth,
        };

        var root = json.FindRoot(type);
        if (root != type)
        {
            _readRoot = json.CreateReader<object?>(root);
            var name = json.ReadingContractOf(root).PolymorphismOptions!.TypeDiscriminatorPropertyName;
            _discriminator = Encoding.UTF8.GetBytes(name);
        }
    }

    /// <exception cref="JsonException">The JSON is invalid, or is no message of the type.</exception>
    public T Read(ReadOnlyMemory<byte> bytes)
    {
        var json = JsonContracts.WithoutMark(bytes.Span);
        var message = _readRoot is not null && HasDiscriminator(json) ? ReadAsRoot(bytes) : _read(bytes);
        if (message is not null)
        {
            var names = _members.Count == 0 ? _own : _members.GetValueOrDefault(message.GetType(), _own);
            names.RequireAny(json, _options);
        }

        return message;
    }

    private T ReadAsRoot(ReadOnlyMemory<byte> bytes)
    {
        var message = _readRoot!(bytes);
        return _type.IsInstanceOfType(message)
            ? (T)message
            : throw new JsonException($"Its discriminator says that it is a {message?.GetType().Name}.");
    }

    private bool HasDiscriminator(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, _options);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals(_discriminator))
            {
                return true;
            }

            reader.Skip();
        }

        return false;
    }
}
