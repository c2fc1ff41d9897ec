using System.Globalization;

namespace ClusterLog.Kafka.Tests.Wire;

/// <summary>Seeded random messages and mutations.</summary>
internal static class Samples
{
    public static object Of(Type type, Random random) => type switch
    {
        _ when type == typeof(string) => random.GetItems(["a", "a", "a", "b", "", "é\n", "retention.ms", "consumer", "User:a", "*"], 1)[0],
        _ when type == typeof(Guid) => new Guid(random.Next(2), 0, 0, new byte[8]),
        _ when type == typeof(ReadOnlyMemory<byte>) => new ReadOnlyMemory<byte>(RawClient.Batch(random.Next(1, 4))),
        _ when type == typeof(byte[]) => random.GetItems<byte>([0, 0, 1, 255], random.Next(20)),
        _ when type == typeof(int) => random.GetItems([-1, 0, 0, 1, 2, 10_000], 1)[0],
        { IsEnum: true } => Enum.ToObject(type, random.Next(5)),
        { IsPrimitive: true } => Convert.ChangeType(random.Next(-1, 3), type, CultureInfo.InvariantCulture),
        { IsArray: true } => ArrayOf(type.GetElementType()!, random),
        _ => Activator.CreateInstance(type, [.. type.GetConstructors()[0].GetParameters().Select(one => Of(one.ParameterType, random))])!,
    };

    public static byte[] Mutate(byte[] bytes, Random random)
    {
        var at = random.Next(bytes.Length);
        byte[] mutated = random.Next(6) switch
        {
            0 => bytes[..Math.Max(at, 1)],
            1 => [.. bytes[..at], (byte)random.Next(), .. bytes[at..]],
            2 => [.. bytes[..at], .. random.GetItems<byte>([0x7f, 0x80, 0xff, 0xff], 4), .. bytes.Skip(at + 4)],
            _ => [.. bytes[..at], (byte)(bytes[at] ^ (1 << random.Next(8))), .. bytes[(at + 1)..]],
        };
        return random.Next(3) == 0 ? Mutate(mutated, random) : mutated;
    }

    private static Array ArrayOf(Type element, Random random)
    {
        var array = Array.CreateInstance(element, random.Next(3));
        Enumerable.Range(0, array.Length).Select(_ => Of(element, random)).ToArray().CopyTo(array, 0);
        return array;
    }
}
