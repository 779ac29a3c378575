using System.Collections;
using System.Globalization;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>The settings of the process that a function can change, and that the next call must not inherit.</summary>
internal sealed class ProcessState
{
    private readonly string _folder = Environment.CurrentDirectory;
    private readonly IDictionary _variables = Environment.GetEnvironmentVariables();
    private readonly CultureInfo? _defaultCulture = CultureInfo.DefaultThreadCurrentCulture;
    private readonly TextWriter _output = Console.Out;
    private readonly TextWriter _error = Console.Error;

    // It has the current culture, and all other values that flow to tasks.
    private readonly ExecutionContext _context = ExecutionContext.Capture()!;

    internal void Restore()
    {
        Environment.CurrentDirectory = _folder;
        CultureInfo.DefaultThreadCurrentCulture = _defaultCulture;
        ExecutionContext.Restore(_context);
        FlushOutput();
        Console.SetOut(_output);
        Console.SetError(_error);
        IDictionary now = Environment.GetEnvironmentVariables();
        foreach (string name in now.Keys.Cast<string>().Concat(_variables.Keys.Cast<string>()))
        {
            if (!Equals(now[name], _variables[name]))
            {
                Environment.SetEnvironmentVariable(name, (string?)_variables[name]);
            }
        }
    }

    private static void FlushOutput()
    {
        try
        {
            Console.Out.Flush();
        }
        catch (ObjectDisposedException)
        {
            // The function has set a writer of its own, and closed it.
        }
    }
}
