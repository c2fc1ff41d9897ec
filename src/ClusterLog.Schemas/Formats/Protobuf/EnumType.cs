using Google.Protobuf.Reflection;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>An enum's values by name and by number. Of several names for one number, the first is written.</summary>
internal sealed class EnumType
{
    private readonly Dictionary<string, int> _numbers = [];
    private readonly Dictionary<int, string> _names = [];

    public EnumType(string fullName, EnumDescriptorProto descriptor)
    {
        FullName = fullName;
        foreach (var value in descriptor.Values)
        {
            _numbers.TryAdd(value.Name, value.Number);
            _names.TryAdd(value.Number, value.Name);
        }
    }

    public string FullName { get; }

    /// <summary>Whether this is the enum that JSON writes as null.</summary>
    public bool IsNullValue => FullName == "google.protobuf.NullValue";

    public string? FindName(int number) => _names.GetValueOrDefault(number);

    public int? FindNumber(string name) => _numbers.TryGetValue(name, out var number) ? number : null;
}
