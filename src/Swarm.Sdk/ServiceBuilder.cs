using Swarm.Sdk.Functions.Python;

namespace Swarm.Sdk;

/// <summary>A service that has yet to get its object; see <see cref="Campaign.Service"/>.</summary>
public sealed class ServiceBuilder
{
    private readonly StepBuilder _step;

    internal ServiceBuilder(StepBuilder step) => _step = step;

    /// <summary>Adds the service, with a C# object: <c>Create(() => new Counter())</c>.</summary>
    /// <param name="create">Makes the object in its process. It may capture values, futures and files.</param>
    public Service<T> Create<T>(Func<T> create)
        where T : class => new(_step.AddService(create));

    /// <inheritdoc cref="Create{T}(Func{T})"/>
    public Service<T> Create<T>(Func<Task<T>> create)
        where T : class => new(_step.AddService(create));

    /// <summary>Adds the service, with a Python object: <c>Python("science.py:Brain", prior)</c>.</summary>
    /// <param name="create">The class or function that makes it, as for a Python call.</param>
    /// <param name="arguments">Values, futures, files and <see cref="KeywordArguments"/>.</param>
    public Service<PythonObject> Python(string create, params object?[]? arguments) =>
        new(_step.AddService(new PythonCall(create, typeof(void), arguments)));
}
