using System.Collections.Immutable;
using System.Runtime.InteropServices;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists of any length in a message: an array of values, or of arrays of fields.</summary>
internal static class WireList
{
    // A count is only a claim until the entries are there, so lists grow with what was read and not with the claim.
    private const int InitialCapacityMax = 16;

    /// <summary>Reads one entry.</summary>
    public delegate T ReadEntry<out T>(ref WireReader reader);

    /// <summary>Writes one entry.</summary>
    public delegate void WriteEntry<in T>(ref WireWriter writer, T entry);

    /// <summary>Reads a list; it ends at the first entry that fails.</summary>
    public static IReadOnlyList<T> Read<T>(ref WireReader reader, ReadEntry<T> read)
    {
        var count = reader.ReadArrayHeader();
        if (count == 0)
        {
            return [];
        }

        var entries = reader.TakeSpareList<T>() ?? new List<T>(Math.Min(count, InitialCapacityMax));
        for (var i = 0; i < count && reader.Ok; i++)
        {
            entries.Add(read(ref reader));
        }

        return entries;
    }

    /// <summary>Reads a list as an immutable array, which is empty if an entry fails.</summary>
    public static ImmutableArray<T> ReadImmutable<T>(ref WireReader reader, ReadEntry<T> read)
    {
        // The reader has checked the count against its limit and against the remaining bytes.
        var count = reader.ReadArrayHeader();
        if (count == 0)
        {
            return [];
        }

        var entries = new T[count];
        for (var i = 0; i < count; i++)
        {
            entries[i] = read(ref reader);
            if (!reader.Ok)
            {
                return [];
            }
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(entries);
    }

    /// <summary>Reads a list whose entries take <paramref name="width"/> values each.</summary>
    public static ImmutableArray<T> ReadFlat<T>(ref WireReader reader, int width, ReadEntry<T> read)
    {
        var count = reader.ReadArrayHeader();
        if (count % width != 0)
        {
            reader.Fail($"{width} values for each entry", $"{count} values");
        }

        var entries = ImmutableArray.CreateBuilder<T>();
        for (var i = 0; i < count && reader.Ok; i += width)
        {
            entries.Add(read(ref reader));
        }

        return entries.DrainToImmutable();
    }

    /// <summary>Reads a list of integers of 64 bits.</summary>
    public static IReadOnlyList<long> ReadLongs(ref WireReader reader) =>
        Read(ref reader, static (ref WireReader entry) => entry.ReadInt64());

    /// <summary>Reads a list of texts.</summary>
    public static IReadOnlyList<string> ReadStrings(ref WireReader reader) =>
        Read(ref reader, static (ref WireReader entry) => entry.ReadString());

    /// <summary>Writes a list with the method that writes one entry.</summary>
    public static void Write<T>(ref WireWriter writer, IReadOnlyCollection<T> entries, WriteEntry<T> write)
    {
        writer.WriteArrayHeader(entries.Count);
        foreach (var entry in entries)
        {
            write(ref writer, entry);
        }
    }

    /// <summary>Writes a list of integers of 64 bits.</summary>
    public static void WriteLongs(ref WireWriter writer, IReadOnlyList<long> values)
    {
        writer.WriteArrayHeader(values.Count);
        for (var i = 0; i < values.Count; i++)
        {
            writer.Write(values[i]);
        }
    }

    /// <summary>Writes a list of texts.</summary>
    public static void WriteStrings(ref WireWriter writer, IReadOnlyList<string> values)
    {
        writer.WriteArrayHeader(values.Count);
        for (var i = 0; i < values.Count; i++)
        {
            writer.Write(values[i]);
        }
    }
}
