using System.Numerics;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Values;

#pragma warning disable IDE1006 // The names of these fields are part of the stored format.

// The small structs of .NET.
internal static partial class StandIns
{
    private readonly struct Number(Complex number) : IStandIn
    {
        private readonly double m_real = number.Real;
        private readonly double m_imaginary = number.Imaginary;

        public object Restore() => new Complex(m_real, m_imaginary);
    }

    private readonly struct Number<T>(Complex<T> number) : IStandIn
        where T : IFloatingPointIeee754<T>, IMinMaxValue<T>
    {
        private readonly T m_real = number.Real;
        private readonly T m_imaginary = number.Imaginary;

        public object Restore() => new Complex<T>(m_real, m_imaginary);
    }

    // A number in its binary interchange format.
    private readonly struct Encoded<T, TBits>(T number) : IStandIn
        where T : struct
        where TBits : struct
    {
        private readonly TBits _value = Unsafe.BitCast<T, TBits>(number);

        public object Restore() => Unsafe.BitCast<TBits, T>(_value);
    }

    private readonly struct WideDecimal(Decimal128 number) : IStandIn
    {
        private readonly ulong _lower = (ulong)Unsafe.BitCast<Decimal128, UInt128>(number);
        private readonly ulong _upper = (ulong)(Unsafe.BitCast<Decimal128, UInt128>(number) >> 64);

        public object Restore() => Unsafe.BitCast<UInt128, Decimal128>(new UInt128(_upper, _lower));
    }

    private readonly struct Position(Index index) : IStandIn
    {
        private readonly int _value = index.IsFromEnd ? ~index.Value : index.Value;

        public object Restore() => _value < 0 ? Index.FromEnd(~_value) : Index.FromStart(_value);
    }

    private readonly struct Interval(Range range) : IStandIn
    {
        internal Index Start { get; } = range.Start;

        internal Index End { get; } = range.End;

        public object Restore() => Start..End;
    }

    private readonly struct Segment<T>(ArraySegment<T> segment) : IStandIn
    {
        private readonly T[]? _array = segment.Array;
        private readonly int _offset = segment.Offset;
        private readonly int _count = segment.Count;

        public object Restore() =>
            _array is null ? default(ArraySegment<T>) : new ArraySegment<T>(_array, _offset, _count);
    }
}
