using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using Swarm.Plugins.Function;

/// <summary>
/// A .NET startup hook that calls one method of a program instead of its <c>Main</c>. The runtime requires this name
/// and the global namespace.
/// </summary>
[RequiresUnreferencedCode("It loads the program.")]
[RequiresDynamicCode("It serializes any result.")]
internal static class StartupHook
{
    private const string ResultFile = "result.json";
    private const int UsageExitCode = 2;

    // The values of tuples are fields.
    private static readonly JsonSerializerOptions s_result = new() { IncludeFields = true };

    /// <summary>Calls the method that the environment names, and exits.</summary>
    public static void Initialize()
    {
        string? name = Environment.GetEnvironmentVariable(FunctionPlugin.MethodVariable);
        Environment.SetEnvironmentVariable(FunctionPlugin.MethodVariable, null);
        if (name is not null)
        {
            string[] commandLine = Environment.GetCommandLineArgs();
            Environment.Exit(Run(Path.GetFullPath(commandLine[0]), name, commandLine[1..]));
        }
    }

    private static int Run(string program, string name, string[] arguments)
    {
        int dot = name.LastIndexOf('.');
        MethodInfo[] methods =
        [
            .. (Assembly.LoadFrom(program).GetType(name[..dot])?.GetMethods(
                BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic) ?? [])
                .Where(method => method.Name == name[(dot + 1)..] && method.GetParameters().Length == arguments.Length),
        ];
        if (methods.Length != 1)
        {
            Console.Error.WriteLine(
                $"there are {methods.Length} static methods '{name}' with {arguments.Length} parameters in {program}");
            return UsageExitCode;
        }

        object?[] values =
        [
            .. methods[0].GetParameters().Zip(arguments, (parameter, text) =>
                Convert.ChangeType(text, parameter.ParameterType, CultureInfo.InvariantCulture)),
        ];
        object? result = TaskOf(methods[0].Invoke(null, BindingFlags.DoNotWrapExceptions, null, values, null));
        if (result is Task task)
        {
            // Blocking is safe here, and the runtime does not support asynchronous hooks.
            ((IAsyncResult)task).AsyncWaitHandle.WaitOne();
            if (task.Exception?.InnerException is { } failure)
            {
                ExceptionDispatchInfo.Throw(failure);
            }

            result = task.GetType().GetProperty("Result")?.GetValue(task);
        }

        if (methods[0].ReturnType != typeof(void))
        {
            File.WriteAllText(ResultFile, JsonSerializer.Serialize(result, s_result) + "\n");
        }

        return 0;
    }

    // Only a task can be waited for here.
    private static object? TaskOf(object? result) =>
        result is ValueTask
        || (result?.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(ValueTask<>))
            ? result.GetType().GetMethod(nameof(ValueTask.AsTask))!.Invoke(result, null) : result;
}
