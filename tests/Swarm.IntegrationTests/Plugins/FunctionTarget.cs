namespace Swarm.IntegrationTests.Plugins;

/// <summary>Functions that tests call by name in another process, which has only the .NET runtime.</summary>
internal static class FunctionTarget
{
    private static readonly TimeSpan s_later = TimeSpan.FromMilliseconds(300);

    internal static async Task<double> Scale(double by, int what)
    {
        await Task.Yield();
        return by * what;
    }

    internal static async ValueTask<double> ScaleLater(double by, int what)
    {
        using PeriodicTimer later = new(s_later);
        await later.WaitForNextTickAsync();
        return by * what;
    }

    internal static async ValueTask Write(string text)
    {
        using PeriodicTimer later = new(s_later);
        await later.WaitForNextTickAsync();
        await File.WriteAllTextAsync("written", text);
    }

    internal static (double Mean, int Count) Sum(double of, int count) => (of / count, count);

    internal static double[] Divide(double[] all, double by = 0) => [.. all.Select(one => one / by)];

    internal static int Twice(string file) => 2 * File.ReadAllText(file).Length;

    internal static async Task Hang(string mark)
    {
        await File.WriteAllTextAsync(mark, "");
        await new TaskCompletionSource().Task;
    }

    internal static int Check() => throw new InvalidOperationException("the frame is dark");
}
