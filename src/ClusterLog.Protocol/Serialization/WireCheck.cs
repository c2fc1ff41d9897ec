using System.Numerics;

namespace ClusterLog.Protocol.Serialization;

/// <summary>Checks of a value that was just read. Each returns it, and fails the reader if it is invalid.</summary>
internal static class WireCheck
{
    public static T InRange<T>(ref WireReader reader, T value, T min, T max, string field)
        where T : IBinaryInteger<T>, IMinMaxValue<T>
    {
        if (value < min || value > max)
        {
            FailRange(ref reader, value, min, max, field);
        }

        return value;
    }

    public static T Defined<T>(ref WireReader reader, T value, string field)
        where T : struct, Enum
    {
        if (reader.Ok && !Enum.IsDefined(value))
        {
            reader.Fail($"a known {field}", $"{value}");
        }

        return value;
    }

    private static void FailRange<T>(ref WireReader reader, T value, T min, T max, string field)
        where T : IBinaryInteger<T>, IMinMaxValue<T> =>
        reader.Fail(max == T.MaxValue ? $"{field} of at least {min}" : $"{field} from {min} to {max}", $"{value}");
}
