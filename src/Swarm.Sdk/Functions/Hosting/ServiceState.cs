using System.Diagnostics;
using System.Globalization;
using System.Reflection;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>
/// Saves the object of a service if its class can, as <see cref="ServiceUse.State"/><c>/INDEX</c> of its last call.
/// </summary>
internal sealed class ServiceState(object service, string home)
{
    // Saving takes at most one of this many parts of the time.
    private const int TimeParts = 20;

    private static readonly TimeSpan s_minPause = TimeSpan.FromSeconds(1);

    private readonly string _folder = Path.Combine(home, ServiceUse.State);
    private readonly bool _isReplayable = Environment.GetEnvironmentVariable(ServiceUse.ReplayVariable) is not null;
    private TimeSpan _pause;
    private long _savedAt;
    private int _saved = -1;
    private string? _draft;

    /// <summary>Loads the latest state, and returns the index of its last call; -1 if there is none.</summary>
    internal int Restore()
    {
        if (Directory.Exists(_folder) && Directory.GetDirectories(_folder) is [_, ..] states)
        {
            _saved = states.Max(state => int.Parse(Path.GetFileName(state), CultureInfo.InvariantCulture));
            Invoke(MethodOf("LoadCheckpoint")!, FolderOf(_saved));
        }

        return _saved;
    }

    /// <summary>Saves if that is due. A state counts only once the log has all of its calls.</summary>
    /// <param name="changed">The last call that may have changed the object.</param>
    /// <param name="firstOpen">The first call whose result the log lacks.</param>
    internal void Save(int changed, int firstOpen)
    {
        if (_isReplayable && _draft is null && changed != _saved && Stopwatch.GetElapsedTime(_savedAt) >= _pause
            && MethodOf("SaveCheckpoint") is { } save)
        {
            long start = Stopwatch.GetTimestamp();
            Invoke(save, _draft = Directory.CreateDirectory($"{_folder}-{changed}").FullName);
            _pause = s_minPause + (TimeParts * Stopwatch.GetElapsedTime(start));
            (_saved, _savedAt) = (changed, Stopwatch.GetTimestamp());
        }

        if (_draft is not null && _saved < firstOpen)
        {
            string[] earlier = Directory.GetDirectories(Directory.CreateDirectory(_folder).FullName);
            Directory.Move(_draft, FolderOf(_saved));
            Array.ForEach(earlier, state => Directory.Delete(state, recursive: true));
            _draft = null;
        }
    }

    private string FolderOf(int index) => Path.Combine(_folder, index.ToString(CultureInfo.InvariantCulture));

    private MethodInfo? MethodOf(string name) => service.GetType().GetMethod(name, [typeof(string)]) is { } method
        && method.ReturnType == typeof(void) ? method : null;

    // Its exception stays wrapped, so that the server cannot take it for a lost connection.
    private void Invoke(MethodInfo method, string folder) => method.Invoke(service, [folder]);
}
