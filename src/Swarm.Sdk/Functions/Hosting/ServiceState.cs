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

    /// <summary>Saves if that is due. The agent has just found that the state agrees with the log.</summary>
    internal void Save(int changed)
    {
        if (!_isReplayable || changed == _saved || Stopwatch.GetElapsedTime(_savedAt) < _pause
            || MethodOf("SaveCheckpoint") is not { } save)
        {
            return;
        }

        long start = Stopwatch.GetTimestamp();
        string draft = Directory.CreateDirectory($"{_folder}-{changed}").FullName;
        Invoke(save, draft);
        string[] earlier = Directory.GetDirectories(Directory.CreateDirectory(_folder).FullName);
        Directory.Move(draft, FolderOf(changed));
        Array.ForEach(earlier, state => Directory.Delete(state, recursive: true));
        _pause = s_minPause + (TimeParts * Stopwatch.GetElapsedTime(start));
        (_saved, _savedAt) = (changed, Stopwatch.GetTimestamp());
    }

    private string FolderOf(int index) => Path.Combine(_folder, index.ToString(CultureInfo.InvariantCulture));

    private MethodInfo? MethodOf(string name) => service.GetType().GetMethod(name, [typeof(string)]) is { } method
        && method.ReturnType == typeof(void) ? method : null;

    private void Invoke(MethodInfo method, string folder) =>
        method.Invoke(service, BindingFlags.DoNotWrapExceptions, null, [folder], null);
}
