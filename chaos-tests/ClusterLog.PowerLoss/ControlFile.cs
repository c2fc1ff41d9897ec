namespace ClusterLog.PowerLoss;

/// <summary>The parsed contents of a file that a test replaces while the broker runs. Thread safe.</summary>
/// <param name="path">The file; absent or null counts as empty.</param>
internal sealed class ControlFile<T>(string? path, Func<string, T> parse, TimeProvider time)
{
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private T _value = parse(Read(path));
    private long _readAt = time.GetTimestamp();

    public T Value
    {
        get
        {
            lock (_gate)
            {
                if (path is not null && time.GetElapsedTime(_readAt) >= ReadInterval)
                {
                    (_value, _readAt) = (parse(Read(path)), time.GetTimestamp());
                }

                return _value;
            }
        }
    }

    private static string Read(string? file) => File.Exists(file) ? File.ReadAllText(file) : "";
}
