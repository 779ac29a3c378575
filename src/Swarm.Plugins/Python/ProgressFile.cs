using System.Globalization;
using System.Text;

namespace Swarm.Plugins.Python;

/// <summary>The file in which a Python engine keeps its counts of finished tasks, all tasks and workers.</summary>
/// <remarks>
/// It is opened before the engine starts, so that a link in its place cannot lead the agent out of a sandbox. An
/// adopted attempt therefore shows no progress.
/// </remarks>
internal sealed class ProgressFile(string folder) : IDisposable
{
    private const int MaxBytes = 64;

    private readonly FileStream _file = new(
        Path.Combine(folder, "progress"), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite, 0);

    /// <summary>The progress; null until a task has been submitted.</summary>
    internal ActivityProgress? Read()
    {
        Span<byte> bytes = stackalloc byte[MaxBytes];
        string[] counts = Encoding.ASCII.GetString(bytes[..RandomAccess.Read(_file.SafeFileHandle, bytes, 0)])
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (CountAt(0) is not { } done || CountAt(1) is not (> 0 and long tasks) || done > tasks)
        {
            return null;
        }

        string place = CountAt(2) is { } workers ? $" on {workers} workers" : "";
        return new ActivityProgress($"{done} of {tasks} tasks{place}", (double)done / tasks);

        long? CountAt(int index) =>
            long.TryParse(counts.ElementAtOrDefault(index), NumberStyles.None, CultureInfo.InvariantCulture, out long n)
                ? n : null;
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();
}
